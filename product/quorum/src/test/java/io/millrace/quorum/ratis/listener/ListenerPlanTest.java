package io.millrace.quorum.ratis.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumMember.Role;
import io.millrace.quorum.ratis.state.VoterPlan.Availability;
import io.millrace.quorum.ratis.state.VoterPlan.Candidate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ListenerPlanTest {
    private static final Candidate FIRST = broker("1", true);

    private static Candidate broker(String peer, boolean mayVote) {
        return new Candidate(peer, "host", "", Availability.REACHABLE, mayVote);
    }

    /** The first broker as a voter, and the second in a role. */
    private static List<QuorumMember> members(Role second) {
        return List.of(new QuorumMember("1", "host", Role.VOTER), new QuorumMember("2", "host", second));
    }

    @Test
    void addsABrokerAsAListenerAndThenPromotesIt() {
        List<Candidate> brokers = List.of(FIRST, broker("2", true));

        assertThat(ListenerPlan.next(members(Role.VOTER).subList(0, 1), brokers))
                .contains(members(Role.LISTENER));
        assertThat(ListenerPlan.next(members(Role.LISTENER), brokers)).contains(members(Role.VOTER));
        assertThat(ListenerPlan.next(members(Role.VOTER), brokers)).isEmpty();
    }

    @Test
    void keepsAVoterThatMayNotVoteAsAListener() {
        List<Candidate> brokers = List.of(FIRST, broker("2", false));

        assertThat(ListenerPlan.next(members(Role.VOTER), brokers)).contains(members(Role.LISTENER));
        assertThat(ListenerPlan.next(members(Role.LISTENER), brokers)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void removesABrokerThatHasLeftTheCluster(Role role) {
        assertThat(ListenerPlan.next(members(role), List.of(FIRST)))
                .contains(members(role).subList(0, 1));
    }
}
