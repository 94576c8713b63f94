package io.millrace.migration.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactedEndTest {
    /** The log has one record for each timestamp, from offset 0 on. */
    private static boolean isGap(long offset, boolean delivers, long... timestamps) {
        return CompactedEnd.isGap(
                offset,
                time -> IntStream.range(0, timestamps.length)
                        .filter(at -> timestamps[at] >= time)
                        .mapToObj(at -> new CompactedEnd.Found(at, timestamps[at]))
                        .findFirst(),
                _ -> delivers);
    }

    @Test
    void findsRecordsThatFetchesDoNotReturn() {
        assertThat(isGap(0, true, 1000)).isFalse();
        assertThat(isGap(2, true, 1000, 5000, 5001)).isFalse();
    }

    @Test
    void acceptsAGapOnlyIfTheLogDeliversItsOtherRecords() {
        assertThat(isGap(0, false)).isTrue();
        assertThat(isGap(3, true, 0, Long.MAX_VALUE, 7)).isTrue();
        assertThat(isGap(1, false, 1000, 1000)).isFalse();
    }
}
