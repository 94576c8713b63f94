package io.millrace.quorum.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** The log of voter "a" ends at entry 100, and records that each peer has confirmed entry 90. */
class OlderCopiesTest {
    private static final long TERM = 5;

    private final OlderCopies copies = new OlderCopies("a");
    private Set<String> voters = Set.of("a", "b", "c");
    private boolean hasLeader;
    private long ownIndex = 100;
    private long confirmedIndex = 90;

    private PositionVerdict judge(String peer, long term, long index) {
        return copies.judge(
                peer,
                new PeerPosition(term, index),
                new PeerPosition(TERM, confirmedIndex),
                new OlderCopies.Quorum(new PeerPosition(TERM, ownIndex), hasLeader, voters));
    }

    @Test
    void acceptsOlderCopiesOnlyWhenTheOtherVotersCannotFormAMajority() {
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.WAIT);
        assertThat(judge("c", TERM, 70)).isEqualTo(PositionVerdict.EXCUSE);

        hasLeader = true;
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.ACCEPT);

        confirmedIndex = 110;
        assertThat(judge("b", TERM, 50)).as("a second restore").isEqualTo(PositionVerdict.REJECT);
    }

    @Test
    void rejectsAnOlderCopyOnceTheOthersHaveALeader() {
        assertThat(judge("c", TERM, 95)).isEqualTo(PositionVerdict.ACCEPT);
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.WAIT);

        hasLeader = true;
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.REJECT);
    }

    @Test
    void waitsForAVoterThatMayHaveMoreAndLeavesTheDecisionToOneThatHas() {
        voters = Set.of("a", "b", "c", "d", "e");
        for (String peer : Set.of("b", "c", "d")) {
            assertThat(judge(peer, TERM, 50)).isEqualTo(PositionVerdict.WAIT);
        }
        assertThat(judge("e", TERM, 101)).isEqualTo(PositionVerdict.ACCEPT);
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.WAIT);

        assertThat(judge("e", TERM, 100)).isEqualTo(PositionVerdict.ACCEPT);
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.EXCUSE);
    }

    @Test
    void acceptsOlderCopiesThatAreHalfOfTheVoters() {
        voters = Set.of("a", "b");

        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.EXCUSE);
    }

    @Test
    void excusesNobodyIfItIsNoVoter() {
        voters = Set.of("b", "c");

        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.REJECT);
    }

    @Test
    void forgetsHandshakesFromBeforeItsLastEntry() {
        assertThat(judge("b", TERM, 50)).isEqualTo(PositionVerdict.WAIT);
        ownIndex++;

        assertThat(judge("c", TERM, 50)).isEqualTo(PositionVerdict.WAIT);
    }

    @Test
    void rejectsAnOlderCopyThatIsNoVoterOrHasALaterTerm() {
        assertThat(judge("observer", TERM, 50)).isEqualTo(PositionVerdict.REJECT);
        assertThat(judge("b", TERM + 1, 50)).isEqualTo(PositionVerdict.REJECT);
        assertThat(judge("c", TERM, 50)).isEqualTo(PositionVerdict.WAIT);
    }
}
