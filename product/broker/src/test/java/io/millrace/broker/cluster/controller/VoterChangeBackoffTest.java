package io.millrace.broker.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.quorum.ratis.state.QuorumMember;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class VoterChangeBackoffTest {
    private static final QuorumMember FIRST = new QuorumMember("1", "host-1");
    private static final QuorumMember NEW = new QuorumMember("2", "host-2");

    private final VoterChangeBackoff backoff = new VoterChangeBackoff();

    @Test
    void pausesFailedMemberForTwiceTheDurationOfItsAttempt() {
        backoff.failed(List.of(FIRST), List.of(FIRST, NEW), seconds(0), seconds(30));
        assertThat(backoff.isPaused("1", seconds(31))).isFalse();
        assertThat(backoff.isPaused("2", seconds(89))).isTrue();
        assertThat(backoff.isPaused("2", seconds(90))).isFalse();
    }

    private static long seconds(int count) {
        return TimeUnit.SECONDS.toNanos(count);
    }
}
