package io.millrace.console.gateway;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.table.TableList;
import io.millrace.api.teams.TeamsReport;
import io.millrace.console.view.ConsoleView;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.ClusterFacts.Quorum;
import io.millrace.insight.verdict.ClusterFacts.TopicFacts;
import io.millrace.insight.verdict.DescribedMinInSync;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.OperationType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of the cluster from this broker, for one user and one request. */
final class UserFacts implements ClusterFacts {
    private static final Logger LOG = LoggerFactory.getLogger(UserFacts.class);

    /** Each report waits for a broker that hangs. After this time, the page rather shows what is known. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    private final ConsoleView view;
    private final GroupReports requests;
    private final ClusterImage image;
    private final EffectiveConfig config;
    private long waitedNanos;

    UserFacts(ConsoleView view, GroupReports requests, ClusterImage image, EffectiveConfig config) {
        this.view = view;
        this.requests = requests;
        this.image = image;
        this.config = config;
    }

    private void requireCluster() {
        if (!view.allowsOnCluster(AclOperation.DESCRIBE)) {
            throw new AuthorizationException(view.user() + " needs the operation DESCRIBE on the cluster.");
        }
    }

    @Override
    public List<Node> brokers() {
        return view.brokers().stream()
                .map(broker -> new Node(broker.id(), "", -1, broker.rack(), broker.fenced()))
                .toList();
    }

    @Override
    public Set<Integer> unreachable() {
        return view.allowsOnCluster(AclOperation.DESCRIBE)
                ? Set.copyOf(read(Subject.TRAFFIC, "", TrafficRow.class).missingBrokers())
                : Set.of();
    }

    @Override
    public Quorum quorum() {
        requireCluster();
        try {
            var request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
            var response = requests.send(view.brokerId(), (short) 0, request, new DescribeQuorumResponseData());
            Errors.forCode(response.errorCode()).maybeThrow();
            var quorum = response.topics().getFirst().partitions().getFirst();
            var voters = quorum.currentVoters().stream().map(voter -> voter.replicaId());
            return new Quorum(
                    quorum.leaderId(), voters.toList(), quorum.observers().size());
        } catch (IOException e) {
            LOG.debug("The controller does not describe the quorum", e);
            return Quorum.UNKNOWN;
        }
    }

    @Override
    public Stream<PartitionFacts> partitions() {
        return view.topics().stream()
                .flatMap(topic -> ConsoleView.partitions(topic).stream().map(id -> {
                    PartitionImage each = topic.partitions().get(id.partition());
                    return new PartitionFacts(
                            id, InternalTopics.contains(topic), each.hasLeader(), each.replicas(), each.inSync());
                }));
    }

    @Override
    public List<Integer> adding(TopicPartition id) {
        return ConsoleView.partition(image.topics().get(id.topic()), id.partition())
                .map(partition -> partition.reassignment().adding())
                .orElse(List.of());
    }

    @Override
    public Map<String, TopicFacts> topics(Set<String> names) {
        return names.stream()
                .filter(name -> view.allows(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name))
                .collect(Collectors.toMap(name -> name, this::topic));
    }

    @Override
    public Map<String, Map<String, String>> configs(ConfigResource.Type type, Set<String> names) {
        boolean isGroup = type == ConfigResource.Type.GROUP;
        var described = isGroup ? config.describeGroups(image) : config.describeTopics(image);
        return names.stream()
                .filter(name -> view.allows(
                        AclOperation.DESCRIBE_CONFIGS, isGroup ? ResourceType.GROUP : ResourceType.TOPIC, name))
                .collect(Collectors.toMap(
                        name -> name,
                        name -> described.of(name).stream()
                                .filter(each -> each.value() != null)
                                .collect(Collectors.toMap(each -> each.key().name(), each -> each.value()))));
    }

    private TopicFacts topic(String name) {
        Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, name));
        int minimum = config.minInSyncOfLeader(image, own);
        boolean isDefault = minimum == MinInSyncDefault.BY_REPLICAS;
        int value =
                isDefault ? image.topic(name).map(MinInSyncDefault::forTopic).orElse(1) : minimum;
        return new TopicFacts(
                new DescribedMinInSync(value, isDefault),
                config.topicValues(image, own).bool(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG));
    }

    @Override
    public <R extends Record> Optional<ActivityReport<R>> report(Subject subject, String argument, Class<R> row) {
        if (subject != Subject.LAG) {
            requireCluster();
        }
        return Optional.of(read(subject, argument, row));
    }

    private <R extends Record> ActivityReport<R> read(Subject subject, String argument, Class<R> row) {
        requireTime();
        try {
            long startNanos = System.nanoTime();
            ActivityReport<R> report = view.report(subject, argument, row);
            waitedNanos += report.missingBrokers().isEmpty() ? 0 : System.nanoTime() - startNanos;
            return report;
        } catch (IOException e) {
            throw new KafkaException("Cannot read the report: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<DeadLetterReport> deadLetters(List<String> groups) {
        requireTime();
        return view.operations().find(DeadLetterReport.TYPE, new DeadLetterReport.Request(groups));
    }

    @Override
    public TeamsReport teams() {
        return TeamsReport.of(view.operations(), "");
    }

    @Override
    public StandbyStatus standby() {
        requireCluster();
        return StandbyMarks.linkOrFormer(image).isPresent()
                ? view.operations().call(StandbyStatus.TYPE, new OperationType.Empty())
                : StandbyStatus.NO_STANDBY;
    }

    @Override
    public List<ConnectorList.Row> connectors() {
        requireCluster();
        if (image.topic(ConnectTopics.REPORTS.topic()).isEmpty()) {
            return List.of();
        }
        requireTime();
        return ConnectorList.find(view.operations());
    }

    private void requireTime() {
        if (waitedNanos > WAIT_NANOS_MAX) {
            throw new Diagnosis.NotChecked("Some brokers take too long to answer.");
        }
    }

    @Override
    public List<TableList.Row> tables() {
        return TableList.all(view.operations());
    }

    @Override
    public boolean startsTests() {
        return false;
    }

    @Override
    public long nowMs() {
        return System.currentTimeMillis();
    }

    @Override
    public String clockName() {
        return "that of broker " + view.brokerId();
    }
}
