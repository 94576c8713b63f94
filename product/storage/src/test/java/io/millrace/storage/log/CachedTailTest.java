package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogPosition;
import org.junit.jupiter.api.Test;

class CachedTailTest {
    private static final int BATCH = 1 << 20;

    @Test
    void coversOnlyWhatWasWrittenSinceTheLogWasOpened() {
        CachedTail tail = new CachedTail(new LogPosition(100, 0, 0));

        assertThat(tail.covers(99)).isFalse();
        assertThat(tail.covers(100)).isTrue();
    }

    @Test
    void coversTheMinimumSizeAndAtMostOneStepMore() {
        CachedTail tail = new CachedTail(new LogPosition(0, 0, 0));
        int minBatches = CachedTail.MIN_BYTES / BATCH;
        for (int end = 1; end <= 10 * minBatches; end++) {
            tail.grew(new LogPosition(end, 0, end * BATCH), BATCH);

            assertThat(tail.covers(Math.max(0, end - minBatches))).isTrue();
            assertThat(tail.covers(end - minBatches - CachedTail.STEP_BYTES / BATCH - 1L))
                    .isFalse();
        }
    }
}
