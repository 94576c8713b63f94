package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.PARTITION_ORDER;
import static io.millrace.cli.command.AdminCommand.allTopicNames;
import static io.millrace.cli.command.AdminCommand.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.utils.Utils;

/**
 * The brokers and partitions of a cluster, as {@code millrace cluster status} shows them.
 *
 * @param brokers by id
 * @param partitions number of partitions of all topics
 * @param offline partitions without a leader
 * @param underReplicated partitions with a leader, and replicas that are not in sync
 */
record ClusterDescription(
        String clusterId,
        List<Broker> brokers,
        int partitions,
        List<TopicPartition> offline,
        List<TopicPartition> underReplicated) {

    /** Role in the metadata quorum. */
    enum QuorumRole {
        LEADER,
        VOTER,
        OBSERVER,
        /** The broker has never fetched metadata. */
        NONE
    }

    /**
     * @param replicas partitions of which the broker has a replica, or will have one
     * @param leaders number of partitions that the broker leads
     * @param lastHeartbeatMs of a fenced broker; for one that never started, when the controller registered it; 0 if unknown
     */
    record Broker(Node node, QuorumRole role, List<TopicPartition> replicas, int leaders, long lastHeartbeatMs) {
        String address() {
            return Utils.formatAddress(node.host(), node.port());
        }
    }

    static ClusterDescription of(Admin admin) {
        DescribeClusterResult cluster = admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        return of(
                await(cluster.clusterId()),
                await(cluster.nodes()),
                await(admin.describeMetadataQuorum().quorumInfo()),
                topics(admin));
    }

    /** All topics, with internal ones. */
    static Collection<TopicDescription> topics(Admin admin) {
        return await(admin.describeTopics(allTopicNames(admin)).allTopicNames()).values();
    }

    static ClusterDescription of(
            String clusterId, Collection<Node> nodes, QuorumInfo quorum, Collection<TopicDescription> topics) {
        Map<Integer, List<TopicPartition>> replicas = new HashMap<>();
        Map<Integer, Integer> leaders = new HashMap<>();
        List<TopicPartition> offline = new ArrayList<>();
        List<TopicPartition> underReplicated = new ArrayList<>();
        int partitions = 0;
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo info : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), info.partition());
                partitions++;
                info.replicas()
                        .forEach(node -> replicas.computeIfAbsent(node.id(), id -> new ArrayList<>())
                                .add(partition));
                if (info.leader() == null) {
                    offline.add(partition);
                } else {
                    leaders.merge(info.leader().id(), 1, Integer::sum);
                    if (info.isr().size() < info.replicas().size()) {
                        underReplicated.add(partition);
                    }
                }
            }
        }
        offline.sort(PARTITION_ORDER);
        underReplicated.sort(PARTITION_ORDER);
        List<Broker> brokers = nodes.stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(node -> new Broker(
                        node,
                        role(node.id(), quorum),
                        replicas.getOrDefault(node.id(), List.of()),
                        leaders.getOrDefault(node.id(), 0),
                        lastHeartbeatMs(node.id(), quorum)))
                .toList();
        return new ClusterDescription(clusterId, brokers, partitions, offline, underReplicated);
    }

    private static QuorumRole role(int id, QuorumInfo quorum) {
        if (quorum.leaderId() == id) {
            return QuorumRole.LEADER;
        }
        if (quorum.voters().stream().anyMatch(voter -> voter.replicaId() == id)) {
            return QuorumRole.VOTER;
        }
        return quorum.observers().stream()
                        .anyMatch(observer -> observer.replicaId() == id && observer.logEndOffset() >= 0)
                ? QuorumRole.OBSERVER
                : QuorumRole.NONE;
    }

    private static long lastHeartbeatMs(int id, QuorumInfo quorum) {
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.replicaId() == id)
                .mapToLong(replica -> replica.lastFetchTimestamp().orElse(0))
                .max()
                .orElse(0);
    }
}
