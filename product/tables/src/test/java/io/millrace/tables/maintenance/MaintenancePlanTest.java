package io.millrace.tables.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaintenancePlanTest {
    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_000_000, 30_000_000})
    void tenThousandCommitsLeaveFewSmallFilesAndRewriteLittle(int bytesMax) {
        var random = new Random(Long.getLong("seed", 1));
        List<Long> files = new ArrayList<>();
        long added = 0;
        long rewritten = 0;
        for (int commit = 1; commit <= 10_000; commit++) {
            files.add(1L + random.nextInt(bytesMax));
            added += files.getLast();
            while (commit % 10 == 0
                    && !MaintenancePlan.merge(files, Long::longValue).isEmpty()) {
                List<Long> sources = List.copyOf(MaintenancePlan.merge(files, Long::longValue));
                long merged = sources.stream().mapToLong(Long::longValue).sum();
                sources.forEach(files::remove);
                files.add(merged);
                rewritten += merged;
            }
            files.removeIf(size -> size >= MaintenancePlan.SMALL_BYTES);
            assertThat(files).hasSizeLessThan(17);
        }
        assertThat(rewritten).isLessThan(5 * added + 1_000 * MaintenancePlan.CHEAP_BYTES);
    }

    @Test
    void keepsAnOldSnapshotThatWasCurrentAMomentAgo() {
        assertThat(MaintenancePlan.expiryMs(List.of(10L, 20L, 999L), 1_000, 100))
                .isEqualTo(20);
        assertThat(MaintenancePlan.expiryMs(List.of(950L, 999L), 1_000, 100)).isZero();
    }

    @Test
    void boundsTheNumberOfSnapshots() {
        List<Long> times = LongStream.rangeClosed(1, 5_000).boxed().toList();
        assertThat(MaintenancePlan.expiryMs(times, 5_000, 1_000_000)).isEqualTo(5_001 - MaintenancePlan.SNAPSHOTS_MAX);
    }
}
