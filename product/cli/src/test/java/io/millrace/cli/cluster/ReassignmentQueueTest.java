package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.cluster.ReassignmentQueue.Progress;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReassignmentQueueTest {
    private final List<ReplicaMove> moves = IntStream.range(0, 5)
            .mapToObj(index -> new ReplicaMove(new PlacedPartition("t", index, List.of(1), 10), List.of(2)))
            .toList();
    private final ReassignmentQueue queue = new ReassignmentQueue(moves, 2);

    @Test
    void startsLimitedNumberOfMovesAtATime() {
        assertThat(queue.startNext()).isEqualTo(moves.subList(0, 2));
        assertThat(queue.startNext()).isEmpty();

        assertThat(queue.update(Set.of(partition(0)), Set.of())).containsExactly(moves.get(1));

        assertThat(queue.startNext()).containsExactly(moves.get(2));
        assertThat(queue.progress()).isEqualTo(new Progress(1, 5, 10));
    }

    @Test
    void stalledMovesDoNotBlockOthers() {
        Set<TopicPartition> stalled = Set.of(partition(0), partition(1));
        queue.startNext();
        queue.update(stalled, stalled);
        assertThat(queue.isFinishedOrStalled()).isFalse();
        assertThat(queue.startNext()).isEqualTo(moves.subList(2, 4));
        queue.update(stalled, stalled);
        assertThat(queue.startNext()).containsExactly(moves.get(4));

        queue.update(Set.of(partition(0)), Set.of(partition(0)));

        assertThat(queue.isFinishedOrStalled()).isTrue();
        assertThat(queue.active()).containsExactly(partition(0));
    }

    @Test
    void findsMovesThatStallWithoutLeaderOrTarget() {
        Node leader = new Node(1, "a", 1);

        assertThat(findStalled(leader, Set.of(1, 2))).isEmpty();
        assertThat(findStalled(leader, Set.of(1, 3))).containsExactly(partition(0));
        assertThat(findStalled(null, Set.of(2, 3))).containsExactly(partition(0));
    }

    /** For a partition that moves from broker 1 to broker 2. */
    private static Set<TopicPartition> findStalled(@Nullable Node leader, Set<Integer> runningBrokers) {
        List<Node> inSync = leader == null ? List.of() : List.of(leader);
        List<Node> replicas = List.of(new Node(2, "b", 1), new Node(1, "a", 1));
        TopicDescription topic =
                new TopicDescription("t", false, List.of(new TopicPartitionInfo(0, leader, replicas, inSync)));
        return StalledReassignments.find(
                Map.of(partition(0), new PartitionReassignment(List.of(2, 1), List.of(2), List.of(1))),
                List.of(topic),
                runningBrokers);
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition("t", index);
    }
}
