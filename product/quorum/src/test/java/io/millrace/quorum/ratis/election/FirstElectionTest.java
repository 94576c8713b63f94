package io.millrace.quorum.ratis.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"true,true,3600", "true,false,7", "false,true,7"})
    void changesOnlyAGrantedPreVote(boolean isPreVote, boolean isGranted, long term) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setPreVote(isPreVote)
                .setCandidateTerm(7)
                .build();
        RequestVoteReplyProto reply = RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(isGranted))
                .setTerm(7)
                .build();
        assertThat(new FirstElection(() -> now).withSkip(request, reply).getTerm())
                .isEqualTo(term);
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
