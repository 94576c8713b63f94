package io.millrace.quorum.ratis.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionTimeoutsTest {
    private static final long SECOND = 1_000_000_000;

    private final ElectionTimeouts timeouts = new ElectionTimeouts(Duration.ofSeconds(1));

    private int factorAfterElection(long term, long requestNanos) {
        timeouts.answered(term, 0, requestNanos);
        timeouts.withoutLeader();
        return timeouts.factor();
    }

    @Test
    void risesAfterTwoSlowTermsUpToALimit() {
        assertThat(factorAfterElection(1, 20 * SECOND)).isEqualTo(1);
        assertThat(factorAfterElection(1, 20 * SECOND)).isEqualTo(1);
        assertThat(factorAfterElection(2, SECOND / 10)).isEqualTo(1);
        assertThat(factorAfterElection(3, 2 * SECOND)).isEqualTo(4);
        assertThat(factorAfterElection(4, 99 * SECOND)).isEqualTo(4);
        assertThat(factorAfterElection(5, 99 * SECOND)).isEqualTo(30);
    }

    @Test
    void ignoresPausesUpToTheLastStableLeader() {
        timeouts.answered(1, 0, 5 * SECOND);
        timeouts.withLeader(2, 0);
        timeouts.withLeader(2, 5 * SECOND);
        timeouts.answered(2, 0, 5 * SECOND);

        assertThat(factorAfterElection(3, 5 * SECOND)).isEqualTo(1);
    }

    @Test
    void fallsAMinuteAfterTheLastSlowRequest() {
        timeouts.answered(1, 0, 2 * SECOND);
        assertThat(factorAfterElection(2, 2 * SECOND)).isEqualTo(4);
        timeouts.withLeader(3, 0);
        timeouts.answered(3, 49 * SECOND, 50 * SECOND);

        timeouts.withLeader(3, 109 * SECOND);
        assertThat(timeouts.factor()).isEqualTo(4);
        timeouts.withLeader(3, 110 * SECOND);
        assertThat(timeouts.factor()).isEqualTo(1);
    }
}
