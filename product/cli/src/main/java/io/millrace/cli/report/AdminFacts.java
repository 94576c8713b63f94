package io.millrace.cli.report;

import static io.millrace.cli.command.AdminCommand.allBrokers;
import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.table.TableList;
import io.millrace.api.teams.TeamsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.client.ResourceReader;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.ClusterFacts.Quorum;
import io.millrace.insight.verdict.ClusterFacts.TopicFacts;
import io.millrace.insight.verdict.DescribedMinInSync;
import io.millrace.protocol.operation.OperationType;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Reads the state of a cluster with Kafka's admin client. For one run of a command. */
public final class AdminFacts implements ClusterFacts {
    private final Admin admin;
    private final MetadataResponseData cluster;
    private final Set<Integer> unreachable;
    private @Nullable KafkaFuture<Map<TopicPartition, PartitionReassignment>> reassignments;

    public AdminFacts(Admin admin, MetadataResponseData cluster, Set<Integer> unreachable) {
        this.admin = admin;
        this.cluster = cluster;
        this.unreachable = unreachable;
    }

    public static DescribedMinInSync minInSync(Config topic) {
        ConfigEntry entry = topic.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        return new DescribedMinInSync(Integer.parseInt(entry.value()), entry.isDefault());
    }

    @Override
    public Collection<Node> brokers() {
        return allBrokers(admin);
    }

    @Override
    public Set<Integer> unreachable() {
        return unreachable;
    }

    @Override
    public Quorum quorum() {
        try {
            QuorumInfo quorum = await(admin.describeMetadataQuorum().quorumInfo());
            var voters = quorum.voters().stream().map(QuorumInfo.ReplicaState::replicaId);
            return new Quorum(
                    quorum.leaderId(), voters.toList(), quorum.observers().size());
        } catch (RetriableException e) {
            return Quorum.UNKNOWN;
        }
    }

    @Override
    public Stream<PartitionFacts> partitions() {
        return cluster.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(each -> new PartitionFacts(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                topic.isInternal(),
                                each.leaderId() >= 0 || each.errorCode() == Errors.LISTENER_NOT_FOUND.code(),
                                each.replicaNodes(),
                                each.isrNodes())));
    }

    /** Without a controller or the permission to list reassignments, new replicas count as not in sync. */
    @Override
    public List<Integer> adding(TopicPartition partition) {
        if (reassignments == null) {
            reassignments = admin.listPartitionReassignments().reassignments();
        }
        try {
            PartitionReassignment move = await(reassignments).get(partition);
            return move == null ? List.of() : move.addingReplicas();
        } catch (AuthorizationException | RetriableException e) {
            return List.of();
        }
    }

    @Override
    public Map<String, TopicFacts> topics(Set<String> names) {
        return describe(
                ConfigResource.Type.TOPIC,
                names,
                config -> new TopicFacts(
                        minInSync(config),
                        Boolean.parseBoolean(config.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                                .value())));
    }

    @Override
    public Map<String, Map<String, String>> configs(ConfigResource.Type type, Set<String> names) {
        return describe(type, names, AdminFacts::values);
    }

    public static Map<String, String> values(Config config) {
        return config.entries().stream()
                .filter(entry -> entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** Returns the configuration of one topic; empty without the permission to read it. */
    public static Map<String, String> topicConfig(Admin admin, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return readable(Objects.requireNonNull(
                        admin.describeConfigs(List.of(resource)).values().get(resource)))
                .map(AdminFacts::values)
                .orElse(Map.of());
    }

    public static Set<String> groupsWithMembers(Admin admin) {
        return await(admin.listGroups().valid()).stream()
                .filter(group -> group.groupState()
                        .filter(state -> state != GroupState.EMPTY && state != GroupState.DEAD)
                        .isPresent())
                .map(GroupListing::groupId)
                .collect(Collectors.toSet());
    }

    private <T> Map<String, T> describe(ConfigResource.Type type, Set<String> names, Function<Config, T> convert) {
        Map<String, T> found = new HashMap<>();
        new ResourceReader(admin)
                .requestConfigs(type, names)
                .forEach((name, config) -> readable(config).ifPresent(read -> found.put(name, convert.apply(read))));
        return found;
    }

    /** Empty without the permission, or if the topic has been deleted meanwhile. */
    private static Optional<Config> readable(KafkaFuture<Config> described) {
        try {
            return Optional.of(await(described));
        } catch (AuthorizationException | UnknownTopicOrPartitionException e) {
            return Optional.empty();
        }
    }

    @Override
    public <R extends Record> Optional<ActivityReport<R>> report(Subject subject, String argument, Class<R> row) {
        return ActivityClient.find(admin, subject, argument, row);
    }

    @Override
    public Optional<DeadLetterReport> deadLetters(List<String> groups) {
        return AdminCommand.operations(admin).find(DeadLetterReport.TYPE, new DeadLetterReport.Request(groups));
    }

    @Override
    public TeamsReport teams() {
        return TeamsReport.of(AdminCommand.operations(admin), "");
    }

    @Override
    public StandbyStatus standby() {
        return AdminCommand.operations(admin)
                .find(StandbyStatus.TYPE, new OperationType.Empty())
                .orElse(StandbyStatus.NO_STANDBY);
    }

    @Override
    public List<ConnectorList.Row> connectors() {
        return ConnectorList.find(AdminCommand.operations(admin));
    }

    @Override
    public List<TableList.Row> tables() {
        return TableList.all(AdminCommand.operations(admin));
    }

    @Override
    public boolean startsTests() {
        return true;
    }

    @Override
    public long nowMs() {
        return System.currentTimeMillis();
    }

    @Override
    public String clockName() {
        return "this machine's";
    }
}
