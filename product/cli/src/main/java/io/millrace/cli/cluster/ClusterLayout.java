package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.allBrokers;
import static io.millrace.cli.command.AdminCommand.allTopicNames;
import static io.millrace.cli.command.AdminCommand.await;
import static io.millrace.cli.command.AdminCommand.describePartitions;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.UsableBroker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The placement of all replicas, for planning moves.
 *
 * @param brokers all brokers by id. Those that are running and not cordoned accept replicas
 * @param partitions those that are not being reassigned
 * @param reassignments partitions that are being reassigned
 * @param leaderless partitions without a leader, which cannot be copied
 * @param leadersInSync the leaders of the partitions whose replicas are all in sync
 */
record ClusterLayout(
        List<UsableBroker> brokers,
        List<PlacedPartition> partitions,
        Map<TopicPartition, PartitionReassignment> reassignments,
        Set<TopicPartition> leaderless,
        Map<TopicPartition, Integer> leadersInSync) {
    static ClusterLayout of(Admin admin) {
        List<Node> nodes = allBrokers(admin).stream()
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
        Map<Integer, List<LogDirDescription>> directories = logDirectories(admin, nodes);
        List<UsableBroker> brokers = nodes.stream()
                .map(node -> new UsableBroker(
                        node.id(),
                        Optional.ofNullable(node.rack()),
                        !node.isFenced() && !isCordoned(directories.get(node.id()))))
                .toList();
        Map<TopicPartition, PartitionReassignment> reassignments =
                await(admin.listPartitionReassignments().reassignments());
        Map<TopicPartition, Long> sizes = sizes(directories.values());
        Set<TopicPartition> leaderless = new HashSet<>();
        Map<TopicPartition, Integer> leadersInSync = new HashMap<>();
        List<PlacedPartition> partitions = new ArrayList<>();
        describePartitions(admin, allTopicNames(admin)).forEach((partition, info) -> {
            if (StalledReassignments.isLeaderless(info)) {
                leaderless.add(partition);
            } else if (info.isr().size() == info.replicas().size()) {
                leadersInSync.put(partition, info.leader().id());
            }
            if (!reassignments.containsKey(partition)) {
                partitions.add(new PlacedPartition(
                        partition.topic(),
                        info.partition(),
                        info.replicas().stream().map(Node::id).toList(),
                        sizes.getOrDefault(partition, 0L)));
            }
        });
        return new ClusterLayout(brokers, partitions, reassignments, leaderless, leadersInSync);
    }

    /** The log directories by broker id. Brokers that are fenced or do not respond are missing. */
    static Map<Integer, List<LogDirDescription>> logDirectories(Admin admin, Collection<Node> nodes) {
        List<Integer> running =
                nodes.stream().filter(node -> !node.isFenced()).map(Node::id).toList();
        Map<Integer, List<LogDirDescription>> directories = new HashMap<>();
        admin.describeLogDirs(running).descriptions().forEach((id, response) -> {
            try {
                directories.put(id, List.copyOf(await(response).values()));
            } catch (KafkaException e) {
                // Without a response, the sizes of the broker's replicas are unknown.
            }
        });
        return directories;
    }

    /** Whether a broker gets no new replicas (KIP-1066). */
    static boolean isCordoned(@Nullable List<LogDirDescription> directories) {
        return directories != null
                && !directories.isEmpty()
                && directories.stream().allMatch(LogDirDescription::isCordoned);
    }

    /** The size of the largest replica of each partition. */
    private static Map<TopicPartition, Long> sizes(Collection<List<LogDirDescription>> directories) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        directories.forEach(ofBroker -> ofBroker.forEach(directory -> directory
                .replicaInfos()
                .forEach((partition, replica) -> sizes.merge(partition, replica.size(), Math::max))));
        return sizes;
    }

    /** Partitions without a leader that have a replica on this broker. */
    List<TopicPartition> leaderlessOn(int brokerId) {
        return partitions.stream()
                .filter(partition -> partition.replicas().contains(brokerId))
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .filter(leaderless::contains)
                .toList();
    }

    /** Partitions that are being reassigned to or from this broker. */
    Set<TopicPartition> reassigningOn(int brokerId) {
        return reassignments.entrySet().stream()
                .filter(entry -> entry.getValue().replicas().contains(brokerId))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    void requireBroker(int brokerId) {
        if (brokers.stream().noneMatch(broker -> broker.brokerId() == brokerId)) {
            throw brokerNotFound(brokerId);
        }
    }

    static CliException brokerNotFound(int brokerId) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Broker " + brokerId + " does not exist. List the brokers with 'millrace cluster status'.");
    }
}
