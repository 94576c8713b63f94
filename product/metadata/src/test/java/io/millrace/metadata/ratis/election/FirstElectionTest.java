package io.millrace.metadata.ratis.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class FirstElectionTest {
    private Instant now = Instant.parse("2026-01-01T01:00:00Z");

    @Test
    void skipsOnceToTheTermOfTheClock() {
        FirstElection election = new FirstElection(() -> now);
        now = now.plusSeconds(5);
        assertThat(election.termFrom(7)).isEqualTo(3605);

        now = now.plusSeconds(5);
        assertThat(election.termFrom(3605)).isEqualTo(3605);
    }

    @Test
    void keepsTheTermAfterALeader() {
        FirstElection election = new FirstElection(() -> now);
        election.leaderSeen();
        assertThat(election.termFrom(7)).isEqualTo(7);
    }

    @Test
    void neverLowersTheTermIfTheClockIsBehindOrJumpsBack() {
        assertThat(new FirstElection(InstantSource.fixed(Instant.EPOCH)).termFrom(7))
                .isEqualTo(7);

        FirstElection election = new FirstElection(() -> now);
        now = Instant.EPOCH;
        assertThat(election.termFrom(7)).isEqualTo(3600);
    }

    @Test
    void leavesRoomForLaterElectionsIfTheClockIsFarAhead() {
        FirstElection election = new FirstElection(InstantSource.fixed(Instant.parse("2500-01-01T00:00:00Z")));
        assertThat(election.termFrom(7)).isEqualTo(1 << 30);
        assertThat(election.termFrom((1 << 30) + 1)).isEqualTo((1 << 30) + 1);
    }
}
