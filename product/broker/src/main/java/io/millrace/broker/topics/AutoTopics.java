package io.millrace.broker.topics;

import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.broker.topics.TopicPlan.Planned;
import io.millrace.broker.topics.TopicPlan.Refused;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.SchemasTopicRules;
import io.millrace.metadata.config.TeamRanges;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.controller.ReplicaPlacement;
import io.millrace.protocol.ConnectTopics;
import io.millrace.security.acl.ClientAccess;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Creates topics that clients request before they exist: ordinary ones if auto.create.topics.enable is set, and the
 * internal topics of coordinators. Requests do not wait for the creation; clients retry. Thread-safe, never blocks.
 */
public final class AutoTopics {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTopics.class);
    private static final int DEFAULT_PARTITIONS = -1;
    private static final short DEFAULT_REPLICATION_FACTOR = -1;
    private static final int SCHEMAS_SEGMENT_BYTES = 32 << 20;

    private final MetadataLog metadata;
    private final TopicDefaults defaults;
    private final TeamRanges ranges;
    private final Set<String> inProgress = ConcurrentHashMap.newKeySet();
    private final AtomicLong loggedSecond = new AtomicLong(Long.MIN_VALUE);

    public AutoTopics(MetadataLog metadata, TopicDefaults defaults, EffectiveConfig effective) {
        this.ranges = new TeamRanges(effective);
        this.metadata = metadata;
        this.defaults = defaults;
    }

    /**
     * Creates a topic with the default settings for a client, unless that is already in progress.
     *
     * @return the error for the client, which is POLICY_VIOLATION if a limit forbids the topic
     */
    public Errors create(String topic, ClientAccess client) {
        if (topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
            createOffsetsTopic();
        } else if (topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            createTransactionsTopic();
        } else if (topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
            createShareStateTopic();
        } else if (!InternalTopics.isReserved(topic) && !isOfWorkers(topic)) {
            Errors error = submitFor(
                    client,
                    request(topic, DEFAULT_PARTITIONS, DEFAULT_REPLICATION_FACTOR),
                    BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE);
            if (error == Errors.POLICY_VIOLATION) {
                return error;
            }
        }
        return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /** A worker that has outlived its topics would get them back without compaction, and retention would then delete its connectors. */
    private static boolean isOfWorkers(String topic) {
        return ConnectTopics.isStorage(topic) || ConnectTopics.isTransient(topic);
    }

    /** Creates __consumer_offsets. */
    public void createOffsetsTopic() {
        CreatableTopic request = request(Topic.GROUP_METADATA_TOPIC_NAME, defaults.offsets());
        config(request, TopicConfig.COMPRESSION_TYPE_CONFIG, "producer");
        submit(request);
    }

    /** Creates __transaction_state. An unclean leader election must not lose its records. */
    public void createTransactionsTopic() {
        CoordinatorTopic topic = defaults.transactions();
        CreatableTopic request = request(Topic.TRANSACTION_STATE_TOPIC_NAME, topic);
        config(request, TopicConfig.COMPRESSION_TYPE_CONFIG, "uncompressed");
        config(request, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, Integer.toString(topic.minInSyncReplicas()));
        config(request, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        submit(request);
    }

    /** Creates __share_group_state. An unclean leader election must not lose its records. */
    public void createShareStateTopic() {
        CoordinatorTopic topic = defaults.shareState();
        CreatableTopic request = request(Topic.SHARE_GROUP_STATE_TOPIC_NAME, topic);
        config(request, TopicConfig.COMPRESSION_TYPE_CONFIG, "producer");
        config(request, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, Integer.toString(topic.minInSyncReplicas()));
        config(request, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        submit(request);
    }

    /** Creates the topic of the schema registry, with the replication factor of __consumer_offsets. */
    public void createSchemasTopic() {
        CreatableTopic request = request(InternalTopics.SCHEMAS, 1, replicas(defaults.offsets()));
        config(request, TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(SCHEMAS_SEGMENT_BYTES));
        SchemasTopicRules.FIXED.forEach((name, value) -> config(request, name, value));
        submit(request, InternalTopics.schemasId(Uuid.randomUuid().getLeastSignificantBits()), () -> {});
    }

    /** Creates a dead-letter topic for share groups. */
    public void createDeadLetterTopic(String name, ClientAccess client) {
        CreatableTopic request = request(name, DEFAULT_PARTITIONS, DEFAULT_REPLICATION_FACTOR);
        config(request, TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG, "true");
        submitFor(client, request, BrokerShareGroupKeys.DEAD_LETTER_AUTO_CREATE);
    }

    /**
     * The replication factor is limited to the number of brokers, so that a single broker can serve groups and
     * transactions.
     */
    private short replicas(CoordinatorTopic topic) {
        return (short) Math.min(
                topic.replicationFactor(),
                ReplicaPlacement.over(metadata.image()).brokers());
    }

    private CreatableTopic request(String name, CoordinatorTopic topic) {
        CreatableTopic request = request(name, topic.partitions(), replicas(topic));
        config(request, TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        config(
                request,
                TopicConfig.SEGMENT_BYTES_CONFIG,
                Integer.toString(Math.max(TopicConfigs.SEGMENT_BYTES_MIN, topic.segmentBytes())));
        return request;
    }

    private static CreatableTopic request(String topic, int partitions, short replicationFactor) {
        return new CreatableTopic().setName(topic).setNumPartitions(partitions).setReplicationFactor(replicationFactor);
    }

    private static void config(CreatableTopic request, String name, String value) {
        request.configs().add(new CreatableTopicConfig().setName(name).setValue(value));
    }

    private void submit(CreatableTopic request) {
        submit(request, Uuid.randomUuid(), () -> {});
    }

    /** @param setting the key that lets the broker create the topic */
    private Errors submitFor(ClientAccess client, CreatableTopic request, String setting) {
        Optional<String> refusal = ReadOnly.topicOfClient(metadata.image(), request.name());
        if (refusal.isPresent()) {
            // Clients retry after this error, so a consumer finds the topic when it has been copied.
            logRefusal(request.name(), new Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, refusal.get()));
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return submit(
                request,
                Uuid.randomUuid(),
                () -> AuditLog.changed(client, ApiKeys.CREATE_TOPICS.name, "topic " + request.name(), setting));
    }

    /** Returns the error of a refusal that is known at once, and otherwise NONE. */
    private Errors submit(CreatableTopic request, Uuid id, Runnable onCreated) {
        if (!inProgress.add(request.name())) {
            return Errors.NONE;
        }
        ClusterImage image = metadata.image();
        TopicPlan plan = new TopicPlanner(
                        image,
                        defaults,
                        (topic, configs) -> ranges.refusalOfNew(image, topic, configs)
                                .map(reason -> new Refused(Errors.POLICY_VIOLATION, reason)))
                .create(request, id, ThreadLocalRandom.current().nextInt(ReplicaPlacement.RANDOM_BOUND));
        switch (plan) {
            case Planned planned -> {
                var _ = metadata.submit(planned.command())
                        .whenComplete((applied, failure) -> onCompleted(request.name(), applied, failure, onCreated));
            }
            case Refused refused -> {
                inProgress.remove(request.name());
                logRefusal(request.name(), refused);
                return refused.error();
            }
        }
        return Errors.NONE;
    }

    /** Clients ask again several times a second. */
    private void logRefusal(String topic, Refused refused) {
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        LOG.atLevel(loggedSecond.getAndSet(second) == second ? Level.DEBUG : Level.WARN)
                .log("Cannot create topic {}: {} {}", topic, refused.error(), refused.message());
    }

    private void onCompleted(String topic, @Nullable Applied applied, @Nullable Throwable failure, Runnable onCreated) {
        inProgress.remove(topic);
        if (failure != null) {
            LOG.warn("Cannot create topic {}", topic, failure);
        } else if (applied != null && applied.result() instanceof CommandResult.Refused refused) {
            LOG.info("Cannot create topic {}: {} {}", topic, refused.error(), refused.message());
        } else {
            LOG.info("Created topic {} automatically", topic);
            onCreated.run();
        }
    }
}
