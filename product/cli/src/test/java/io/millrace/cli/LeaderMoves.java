package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.AdminCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Changes the leaders of partitions in a test cluster. */
final class LeaderMoves {
    private LeaderMoves() {}

    static void toOtherReplica(Admin admin, TopicPartition partition) {
        TopicPartitionInfo before = describe(admin, partition);
        int leader = before.leader().id();
        int other = before.replicas().stream()
                .map(Node::id)
                .filter(id -> id != leader)
                .findAny()
                .orElseThrow();
        AdminCommand.await(admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(other, leader)))))
                .all());
        eventually(() -> {
            var _ = AdminCommand.await(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions());
            assertThat(describe(admin, partition).leader().id()).isEqualTo(other);
        });
    }

    private static TopicPartitionInfo describe(Admin admin, TopicPartition partition) {
        return AdminCommand.await(admin.describeTopics(List.of(partition.topic()))
                        .topicNameValues()
                        .get(partition.topic()))
                .partitions()
                .get(partition.partition());
    }
}
