package io.millrace.cli.doctor;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.DescribedMinInSync;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.doctor.Diagnosis.Level;
import io.millrace.metadata.InternalTopics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/** Checks brokers, the metadata quorum and replicas, with requests that Apache Kafka answers too. */
record ReplicaChecks(Diagnosis diagnosis, Admin admin, MetadataResponseData cluster, IntPredicate selected) {
    /** @param unusable brokers that do not answer. Without a majority, the controller cannot fence them */
    void run(Set<Integer> unusable) {
        Set<Integer> down = new HashSet<>(unusable);
        diagnosis.check("brokers", () -> brokers(down));
        diagnosis.check("quorum", () -> quorum(down));
        diagnosis.check("replicas", this::replicas);
        diagnosis.check("topics", this::topics);
    }

    private String brokers(Set<Integer> down) {
        List<Node> nodes =
                await(admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                                .nodes())
                        .stream()
                        .filter(node -> selected.test(node.id()))
                        .toList();
        if (nodes.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The cluster has no such broker. 'millrace cluster status' lists the brokers.");
        }
        diagnosis.addForAny(
                Level.ERROR,
                "Brokers that are down",
                nodes.stream().filter(Node::isFenced).map(Node::id),
                "Start them. Remove one that is lost for good with 'millrace cluster remove'.");
        nodes.stream().filter(Node::isFenced).map(Node::id).forEach(down::add);
        return "None of " + nodes.size() + " is fenced.";
    }

    private String quorum(Set<Integer> down) {
        try {
            QuorumInfo quorum = await(admin.describeMetadataQuorum().quorumInfo());
            long lost = quorum.voters().stream()
                    .filter(voter -> down.contains(voter.replicaId()))
                    .count();
            if (quorum.leaderId() < 0 || 2 * lost >= quorum.voters().size()) {
                reportNoController();
            } else if (quorum.voters().size() + quorum.observers().size() == 2) {
                diagnosis.warning(
                        "A cluster of two brokers cannot replace its controller.", "Start a third broker with --join.");
            }
            return "The controller is " + quorum.leaderId() + '.';
        } catch (RetriableException e) {
            reportNoController();
            return "";
        }
    }

    private void reportNoController() {
        diagnosis.error(
                "The controller or a majority of the voters does not answer, so the state of brokers and replicas may be out of date.",
                "Start a majority of the brokers. If they are lost, see 'millrace help cluster recover'.");
    }

    private Stream<TopicPartition> partitions(Predicate<MetadataResponsePartition> condition) {
        return cluster.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.replicaNodes().stream().anyMatch(selected::test))
                        .filter(condition)
                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())));
    }

    private String replicas() {
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions without a leader",
                partitions(partition -> partition.leaderId() < 0),
                "Nobody can read or write them. Start the brokers that are down, or replace their disks.");
        registry(diagnosis, cluster, selected);
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions with a replica that is not in sync",
                partitions(partition -> partition.leaderId() >= 0
                        && partition.isrNodes().size()
                                < partition.replicaNodes().size()),
                "This is normal for a while after a restart or a move. If it stays, look for a stopped broker, or a slow disk or network.");
        return "All partitions (" + partitions(_ -> true).count() + ") have a leader, and their replicas are in sync.";
    }

    static void registry(Diagnosis diagnosis, MetadataResponseData cluster, IntPredicate selected) {
        cluster.topics().stream()
                .filter(topic -> topic.isInternal() && InternalTopics.SCHEMAS.equals(topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leaderId() < 0
                        && partition.replicaNodes().stream().anyMatch(selected::test))
                .forEach(partition -> diagnosis.error(
                        "The schema registry is unavailable, because " + InternalTopics.SCHEMAS + " has no leader.",
                        "Clients cannot register schemas or look up new ones. Start the brokers "
                                + partition.replicaNodes() + '.'));
    }

    private String topics() {
        if (cluster.brokers().size() > 1) {
            diagnosis.addForAny(
                    Level.WARNING,
                    "Topics with only one replica",
                    partitions(partition -> partition.replicaNodes().size() == 1)
                            .map(TopicPartition::topic)
                            .distinct(),
                    "They are lost with one disk. Add replicas with kafka-reassign-partitions, if the data matters.");
        }
        List<ConfigResource> replicated = partitions(
                        partition -> partition.replicaNodes().size() > 1)
                .map(partition -> new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()))
                .distinct()
                .toList();
        Set<String> rejecting = new TreeSet<>();
        Set<String> withOneCopy = new TreeSet<>();
        Map<TopicPartition, PartitionReassignment> moving = reassignments();
        Set<String> unclean = new TreeSet<>();
        await(admin.describeConfigs(replicated).all()).forEach((topic, config) -> {
            DescribedMinInSync minimum = DescribedMinInSync.of(config);
            for (MetadataResponsePartition partition :
                    cluster.topics().find(topic.name()).partitions()) {
                PartitionReassignment move = moving.get(new TopicPartition(topic.name(), partition.partitionIndex()));
                int required = minimum.required(
                        partition.replicaNodes().size(),
                        move == null ? 0 : move.addingReplicas().size());
                int inSync = partition.isrNodes().size();
                if (inSync < required) {
                    rejecting.add(topic.name());
                } else if (move == null
                        && minimum.isOlderDefault(partition.replicaNodes().size())) {
                    withOneCopy.add(topic.name());
                }
            }
            if (Boolean.parseBoolean(config.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                    .value())) {
                unclean.add(topic.name());
            }
        });
        diagnosis.addForAny(
                Level.ERROR,
                "Topics with fewer in-sync replicas than min.insync.replicas",
                rejecting.stream(),
                "Producers with acks=all are rejected. Start the brokers that are down.");
        diagnosis.addForAny(
                Level.WARNING,
                "Topics that can lose acknowledged records in an election",
                unclean.stream(),
                "Set unclean.leader.election.enable=false, unless availability matters more.");
        diagnosis.addForAny(
                Level.HINT,
                "Topics with three or more replicas that can acknowledge a record while only one broker has it",
                withOneCopy.stream(),
                "Run 'millrace config set min.insync.replicas=2'. Topics with two replicas then need both, unless they set the key to 1.");
        return "The replication settings fit the cluster.";
    }

    /** Asks only if a replica is not in sync, as in every reassignment. */
    private Map<TopicPartition, PartitionReassignment> reassignments() {
        boolean areAllInSync = partitions(partition ->
                        partition.isrNodes().size() < partition.replicaNodes().size())
                .findAny()
                .isEmpty();
        return areAllInSync
                ? Map.of()
                : await(admin.listPartitionReassignments().reassignments());
    }
}
