package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class BatchLimitsTest {
    private static final long SECOND = 1_000_000_000;

    private final BatchLimits limits = new BatchLimits();

    @Test
    void slowCommitDoesNotShortenTheNextBatch() {
        limits.polled(0);
        limits.evaluated(1, 1);
        limits.polled(5 * SECOND);
        assertThat(limits.areReached(1, 5 * SECOND)).isFalse();
        limits.polled(6 * SECOND);
        assertThat(limits.areReached(1, 6 * SECOND)).isTrue();
    }

    @Test
    void batchesGrowIfTheTimeDoesNotDependOnTheirSize() {
        assertThat(settledBytes(_ -> 3 * SECOND)).isEqualTo(Stage.HEAP_BYTES_MAX);
    }

    @Test
    void batchesShrinkIfRecordsBecomeSlow() {
        settledBytes(_ -> 1);
        assertThat(settledBytes(bytes -> bytes * SECOND / 100_000)).isBetween(500_000L, 800_000L);
    }

    private long settledBytes(LongUnaryOperator nanosOfBytes) {
        long bytes = 0;
        for (int batch = 0; batch < 10; batch++) {
            limits.polled(0);
            bytes = 0;
            while (!limits.areReached(bytes, 0)) {
                bytes += 1024;
            }
            limits.evaluated(bytes, nanosOfBytes.applyAsLong(bytes));
        }
        return bytes;
    }
}
