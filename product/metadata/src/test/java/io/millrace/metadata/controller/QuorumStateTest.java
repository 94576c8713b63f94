package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.controller.QuorumState.Member;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Broker 0 is the leader. The first brokers vote, and the others are observers. */
class QuorumStateTest {
    private static List<Integer> cutOff(int voters, Set<Integer> overdue, long... silentMs) {
        List<Member> members = IntStream.range(0, silentMs.length)
                .mapToObj(id -> new Member(id, Uuid.ONE_UUID, id < voters, 1, silentMs[id]))
                .toList();
        return new QuorumState(0, 1, 1, members)
                .majorityThatCannotReachLeader(overdue, 1_000).stream()
                        .map(Member::brokerId)
                        .toList();
    }

    @Test
    void findsAMajorityThatAnswersButSendsNoHeartbeats() {
        assertThat(cutOff(3, Set.of(1, 2), 0, 100, 200)).containsExactly(1, 2);
        assertThat(cutOff(5, Set.of(1, 2, 3, 4), 0, 100, 100, 100, 9_000)).containsExactly(1, 2, 3);
    }

    @Test
    void ignoresAMinorityObserversAndTheLeader() {
        assertThat(cutOff(5, Set.of(1, 2), 0, 100, 100, 100, 100)).isEmpty();
        assertThat(cutOff(3, Set.of(0, 2, 3), 0, 100, 100, 100)).isEmpty();
        assertThat(cutOff(2, Set.of(0, 1), 0, 100)).isEmpty();
    }

    @Test
    void ignoresVotersThatDoNotAnswer() {
        assertThat(cutOff(3, Set.of(1, 2), 0, 100, 5_000)).isEmpty();
        assertThat(cutOff(3, Set.of(1, 2), 0, 100, -1)).isEmpty();
    }
}
