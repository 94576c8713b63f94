package io.millrace.console.view;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.StartPoint;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.network.user.ThrottledException;
import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.OperationClient;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one user may see and change it, and the only way in which pages reach the broker. It applies the user's ACLs, quotas and
 * audit log. Lists leave out what the user may not describe; other methods throw an {@code AuthorizationException} without the permission of
 * the equivalent Kafka request. Methods may block, but never wait for a quota. Safe for any thread.
 */
public interface ConsoleView {
    /** @param passwordVersion changes with the password, and reveals nothing about it */
    record Account(
            String name,
            List<ScramMechanism> mechanisms,
            boolean unrestricted,
            List<String> groups,
            int passwordVersion) {}

    /** @param coordinator id of the broker that coordinates the group */
    record Group(String id, String state, String type, String protocol, int coordinator) {
        /** Whether its consumers assign partitions themselves and commit without joining, as those of Flink do. */
        public boolean isStandalone() {
            return type.equalsIgnoreCase("classic") && protocol.isEmpty();
        }

        public boolean isShare() {
            return type.equalsIgnoreCase("share");
        }
    }

    /**
     * Groups with their positions.
     *
     * @param missingBrokers those that did not report their groups or the offsets
     */
    record Groups(
            List<Group> listed,
            Map<String, Map<TopicPartition, GroupPosition>> positions,
            Set<Integer> missingBrokers) {}

    String user();

    /** Charges heap that the page keeps until it has answered. Fails if the user's share has no room. */
    void useMemory(long bytes) throws IOException;

    /** The readable name in the user's token; empty without one. */
    String displayName();

    /** Whether the user may do the operation on some resource of the type. */
    boolean allowsOnAny(AclOperation operation, ResourceType type);

    /** Whether no topic and no group can be hidden from the user. */
    boolean seesAll();

    /** The operations that the user may do on a resource, so that a page offers no others. */
    default List<AclOperation> allowed(ResourceType type, String name) {
        return Stream.of(
                        AclOperation.READ,
                        AclOperation.WRITE,
                        AclOperation.CREATE,
                        AclOperation.DELETE,
                        AclOperation.ALTER,
                        AclOperation.DESCRIBE,
                        AclOperation.DESCRIBE_CONFIGS,
                        AclOperation.ALTER_CONFIGS)
                .filter(operation -> allows(operation, type, name))
                .toList();
    }

    /** Unlike {@link #require}, this records no refusal in the audit log. */
    boolean allows(AclOperation operation, ResourceType type, String name);

    boolean allowsOnCluster(AclOperation operation);

    /** Fails without the permission, so that a page can refuse a change before its first step. The audit log records that. */
    void require(AclOperation operation, ResourceType type, String name);

    void requireOnCluster(AclOperation operation);

    /**
     * Sends a Kafka request as the user. The receiving broker checks the user's permission.
     *
     * @throws ThrottledException without sending a Produce request, if the user has to wait for the quota of that broker
     */
    <T extends ApiMessage> T send(int broker, short version, ApiMessage request, T response) throws IOException;

    /** Sends a Kafka request to this broker. */
    default <T extends ApiMessage> T send(short version, ApiMessage request, T response) throws IOException {
        return send(brokerId(), version, request, response);
    }

    // ---- records

    /** Finds where partitions of one topic start and end. Those whose leader does not answer are missing. */
    Map<TopicPartition, Range> ranges(List<TopicPartition> partitions);

    /** Finds the last stable offsets. Partitions with an error are missing. */
    Map<TopicPartition, Long> stableEnds(Collection<TopicPartition> partitions) throws IOException;

    /** Finds the first record that is not older than a timestamp, or else the end of the partition. */
    long offsetAt(TopicPartition id, long timestampMs) throws IOException;

    default long offsetOf(StartPoint point, TopicPartition id, Range log) throws IOException {
        return point.offsetIn(log, point instanceof StartPoint.Time(long timestampMs) ? offsetAt(id, timestampMs) : -1);
    }

    /**
     * Fetches at most so many bytes below the last stable offset, from the batch that contains an offset. The last batch may be incomplete, also if it is the first.
     *
     * @param again whether this completes such a first batch, or another bounded read. That counts for the quota but is not refused, or it could never be read
     * @throws ThrottledException if the user has to wait for the quota of the leader
     */
    PartitionData fetch(TopicPartition id, long offset, int maxBytes, boolean again) throws IOException;

    // ---- metadata

    Uuid clusterId();

    /** Empty without one. Like the id, it is shown to every user. */
    String clusterName();

    int brokerId();

    int controllerId();

    /** Ordered by id, including fenced ones. */
    List<BrokerRegistration> brokers();

    default List<Integer> runningBrokers() {
        return brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerRegistration::id)
                .toList();
    }

    /** Asks all brokers, and returns those that do not answer. Without a majority, the controller cannot fence them. */
    List<Integer> silentBrokers();

    boolean isCordoned(BrokerRegistration broker);

    /** The dynamic value of {@code cordoned.log.dirs}; empty without one. */
    String cordonedLogDirs(int brokerId);

    boolean isInMaintenance(BrokerRegistration broker);

    boolean seesTopic(String name);

    /** Ordered by name. */
    List<TopicImage> topics();

    /** Empty also if the user may not describe the topic. */
    Optional<TopicImage> findTopic(String name);

    /** Checks the permission first, so that the error does not reveal whether the topic exists. */
    TopicImage topic(String name, AclOperation operation) throws ConsoleException;

    /** All topics by name: as in Kafka, the permission to describe the cluster reveals where replicas are. */
    Map<String, TopicImage> placement();

    /** Ordered by name. */
    List<Account> accounts();

    Collection<AclBinding> acls();

    boolean enforcesAcls();

    Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas();

    /** Time for which a deleted topic can be restored; 0 if it cannot. */
    long deletedTopicRetentionMs();

    // ---- schemas

    /** The external registry of {@code console.schema.registry.url}, or else that of the cluster. Both apply the user's ACLs of subjects. */
    RegistryClient registry();

    boolean hasExternalRegistry();

    /** False if the cluster's registry is used, and nothing has ever been registered in it. */
    boolean mayHaveSchemas();

    /** @param search part of the name, in any case */
    SubjectPage subjects(String search, int from, int limit) throws IOException;

    List<String> subjectsWithPrefix(String prefix) throws IOException;

    // ---- operations and reports

    /** Calls Millrace's own operations as the user. */
    OperationClient operations();

    /** @param argument as in an {@code ActivityQuery} */
    <R extends Record> ActivityReport<R> report(Subject subject, String argument, Class<R> row) throws IOException;

    /** For one verdict. A missing permission skips checks, and is no refusal for the audit log. */
    ClusterFacts facts();

    Groups groups(Predicate<String> ids);

    Map<String, List<PartitionLag>> lags(Map<String, Map<TopicPartition, GroupPosition>> positions);

    List<GroupMember> members(Group group) throws ConsoleException, IOException;

    /** The first offset of the oldest open transaction; {@link Long#MAX_VALUE} if there is none. */
    long stableOffset(TopicPartition id) throws IOException;

    /** Also true for the topics of the workers of Kafka Connect, which lists hide unless the user asks for them. */
    static boolean isInternal(TopicImage topic) {
        return InternalTopics.contains(topic) || topic.name().startsWith(ConnectTopics.PREFIX);
    }

    static List<TopicPartition> partitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
    }

    /** @param topic null if it does not exist */
    static Optional<PartitionImage> partition(@Nullable TopicImage topic, int index) {
        return topic != null && index < topic.partitions().size()
                ? Optional.of(topic.partitions().get(index))
                : Optional.empty();
    }

    static int leader(@Nullable TopicImage topic, TopicPartition id) throws IOException {
        return partition(topic, id.partition())
                .filter(PartitionImage::hasLeader)
                .orElseThrow(
                        () -> new IOException("Partition " + id + " has no leader. Start the brokers that are down"))
                .leader();
    }
}
