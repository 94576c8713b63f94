package io.millrace.quorum.ratis.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ControllerAbsenceTest {
    private static final QuorumView LED = new QuorumView(
            Optional.of("a"),
            2,
            Stream.of("a", "b", "c")
                    .map(peer -> new QuorumMember(peer, peer + ":1"))
                    .toList(),
            false);

    private final Set<String> connected = new HashSet<>(Set.of("a"));
    private final ControllerAbsence absence = new ControllerAbsence(connected::contains);

    private String message(QuorumView view, long appliedTerm, int second) {
        return absence.update(view, appliedTerm, true, TimeUnit.SECONDS.toNanos(second))
                .orElse("");
    }

    @Test
    void warnsWithTheCauseUntilALeaderHasCommitted() {
        assertThat(message(LED.withoutLeader(), 1, 0)).isEmpty();
        assertThat(message(LED, 1, 4)).isEmpty();
        assertThat(message(QuorumView.NONE, 1, 5)).contains("for 5 s", "2 of 3", "[b:1, c:1]");
        connected.add("b");
        assertThat(message(LED.withoutLeader(), 1, 34)).isEmpty();
        assertThat(message(LED.withoutLeader(), 1, 35)).contains("Votes take longer");
        assertThat(message(LED, 2, 36)).contains("again, after 36 s");
        assertThat(message(LED, 2, 99)).isEmpty();
    }

    @Test
    void saysNothingOnABrokerThatHasNotJoinedYet() {
        assertThat(message(QuorumView.NONE, 0, 0) + message(QuorumView.NONE, 0, 99))
                .isEmpty();
    }
}
