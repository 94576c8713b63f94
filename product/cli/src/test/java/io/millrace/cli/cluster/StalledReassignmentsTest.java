package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StalledReassignmentsTest {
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
