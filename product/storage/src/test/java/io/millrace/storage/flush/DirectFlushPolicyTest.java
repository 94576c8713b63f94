package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectFlushPolicyTest {
    private static final int ROUNDS = 1_000;
    private static final int WAITING_ROUNDS = DirectFlushPolicy.SINGLE_ROUNDS_MIN - 1;

    private final DirectFlushPolicy policy = new DirectFlushPolicy();
    private long nowMicros;

    /** Runs rounds with a single log, and returns how many were flushed directly. */
    private int directFlushes(int rounds, long flushMicros) {
        int direct = 0;
        for (int i = 0; i < rounds; i++) {
            long startMs = nowMicros / 1_000;
            nowMicros += flushMicros;
            if (policy.startRound(1, startMs)) {
                policy.flushed(startMs, nowMicros / 1_000);
                direct++;
            }
        }
        return direct;
    }

    @Test
    void flushesDirectlyOnAFastDiskAlsoAfterAPause() {
        assertThat(directFlushes(ROUNDS, 900)).isEqualTo(ROUNDS - WAITING_ROUNDS);
        assertThat(directFlushes(1, 500_000)).isEqualTo(1);
        assertThat(directFlushes(ROUNDS, 900)).isEqualTo(ROUNDS);
    }

    @Test
    void usesTheJournalAfterARoundWithSeveralLogs() {
        assertThat(directFlushes(ROUNDS, 300)).isPositive();
        assertThat(policy.startRound(2, nowMicros / 1_000)).isFalse();
        assertThat(directFlushes(WAITING_ROUNDS, 300)).isZero();
        assertThat(directFlushes(1, 300)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1_500, 3_400, 47_000})
    void leavesASlowDiskToTheJournalAndTriesAgainLater(long flushMicros) {
        assertThat(directFlushes(ROUNDS, flushMicros)).isBetween(5, 35);

        nowMicros += DirectFlushPolicy.SLOW_BACKOFF_MS * 1_000;

        assertThat(directFlushes(ROUNDS, 300)).isEqualTo(ROUNDS);
    }
}
