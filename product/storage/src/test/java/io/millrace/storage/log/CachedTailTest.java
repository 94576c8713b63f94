package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CachedTailTest {
    private static final int BATCH = 1 << 20;

    @Test
    void coversOnlyWhatWasWrittenSinceTheLogWasOpened() {
        CachedTail tail = new CachedTail(100);

        assertThat(tail.covers(99)).isFalse();
        assertThat(tail.covers(100)).isTrue();
    }

    @Test
    void coversBetweenOnceAndTwiceTheMinimumSize() {
        CachedTail tail = new CachedTail(0);
        int minBatches = CachedTail.MIN_BYTES / BATCH;
        for (int end = 1; end <= 10 * minBatches; end++) {
            tail.grew(end, BATCH);

            assertThat(tail.covers(Math.max(0, end - minBatches))).isTrue();
            assertThat(tail.covers(end - 2L * minBatches - 1)).isFalse();
        }
    }
}
