package io.millrace.quorum.ratis.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlyElectionTest {
    /** Each letter is a peer, and a leads. */
    @ParameterizedTest
    @CsvSource({
        "abc, a, bc, false, b",
        "abcde, ab, cde, false, c",
        "abc, '', bc, false, ''",
        "abc, c, ab, false, ''",
        "bc, '', bc, false, ''",
        "abc, a, b, false, ''",
        "ab, a, b, false, ''",
        "abc, a, bc, true, ''"
    })
    void oneVoterStandsIfTheLeaderHasStoppedAndItCanWin(
            String voters, String stopped, String reachable, boolean changing, String candidate) {
        List<String> peers = voters.chars().mapToObj(Character::toString).toList();
        var members = peers.stream().map(peer -> new QuorumMember(peer, "")).toList();
        QuorumView view = new QuorumView(Optional.of("a"), 1, members, changing);

        List<String> standing = peers.stream()
                .filter(peer -> !stopped.contains(peer))
                .filter(peer -> new EarlyElection(
                                peer,
                                // A broker has no connection to itself.
                                other -> other.equals(peer) || stopped.contains(other),
                                other -> !other.equals(peer) && reachable.contains(other))
                        .isDue(view))
                .toList();

        assertThat(String.join("", standing)).isEqualTo(candidate);
    }
}
