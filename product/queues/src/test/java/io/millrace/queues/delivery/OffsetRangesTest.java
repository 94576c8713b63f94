package io.millrace.queues.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.queues.delivery.OffsetRanges.Range;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OffsetRangesTest {
    private final OffsetRanges<String> ranges = new OffsetRanges<>();

    @Test
    void mergesNeighboursWithEqualValues() {
        ranges.put(0, 4, "a");
        ranges.put(10, 14, "a");
        ranges.put(5, 9, "a");
        assertThat(ranges.all()).containsExactly(new Range<>(0, 14, "a"));
    }

    @Test
    void splitsARangeAroundAnotherValue() {
        ranges.put(0, 9, "a");
        ranges.put(3, 5, "b");
        assertThat(ranges.all())
                .containsExactly(new Range<>(0, 2, "a"), new Range<>(3, 5, "b"), new Range<>(6, 9, "a"));
        assertThat(ranges.between(2, 3)).containsExactly(new Range<>(2, 2, "a"), new Range<>(3, 3, "b"));
    }

    static List<Long> seeds() {
        return ModelSeeds.of(20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void equalsAMapWithOneEntryPerOffset(long seed) {
        Random random = new Random(seed);
        TreeMap<Long, String> model = new TreeMap<>();
        for (int step = 0; step < 500; step++) {
            long first = random.nextInt(40);
            long last = first + random.nextInt(12);
            String value = String.valueOf(random.nextInt(3));
            boolean isRemoval = random.nextInt(4) == 0;
            if (isRemoval) {
                ranges.remove(first, last);
            } else {
                ranges.put(first, last, value);
            }
            for (long offset = first; offset <= last; offset++) {
                if (isRemoval) {
                    model.remove(offset);
                } else {
                    model.put(offset, value);
                }
            }
            TreeMap<Long, String> actual = new TreeMap<>();
            ranges.all().forEach(range -> {
                for (long offset = range.first(); offset <= range.last(); offset++) {
                    actual.put(offset, range.value());
                }
            });
            assertThat(actual).as("seed %d, step %d", seed, step).isEqualTo(model);
        }
    }
}
