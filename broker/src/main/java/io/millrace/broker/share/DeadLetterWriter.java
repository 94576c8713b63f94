package io.millrace.broker.share;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.delivery.DeadLetters;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.partition.Partition;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records that a share group has given up to its dead-letter topic (KIP-1191). If that fails several times,
 * or the topic cannot be used, logs a warning and drops them, so that the group can go on. Blocks; used on virtual
 * threads.
 */
record DeadLetterWriter(ShareEnvironment environment) {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);
    private static final int ATTEMPTS = 5;
    private static final long RETRY_MS = 500;
    private static final int TIMEOUT_MS = 30_000;
    private static final int DEFAULT_BATCH_BYTES = 1_000_000;

    void write(SharePartitionKey key, Partition source, List<DeadLetters> all) {
        DeadLetterSettings settings = environment.settings(key.groupId()).deadLetters();
        String problem = problem(settings, environment.image().get());
        for (DeadLetters letters : all) {
            problem = problem == null ? write(key, source, settings, letters) : problem;
        }
        if (problem != null) {
            LOG.warn("{}: dropped records that belong in the dead-letter topic {}: {}", key, settings.topic(), problem);
        }
    }

    /** Returns what keeps the topic from being used, and the next step; null if nothing does. */
    private static @Nullable String problem(DeadLetterSettings settings, ClusterImage image) {
        String topic = settings.topic();
        if (topic.isEmpty()) {
            return "The group has no such topic any more.";
        } else if (topic.startsWith("__") || !topic.startsWith(settings.prefix())) {
            return "Its name must start with '" + settings.prefix()
                    + "' (errors.deadletterqueue.topic.name.prefix), and not with '__'.";
        } else if (!image.topics().containsKey(topic)) {
            return settings.createsTopic()
                    ? null
                    : "It does not exist. Create it, or set errors.deadletterqueue.auto.create.topics.enable=true.";
        }
        String enabled = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG);
        return Boolean.parseBoolean(enabled)
                ? null
                : "Set errors.deadletterqueue.group.enable=true for the topic to allow it.";
    }

    private @Nullable String write(
            SharePartitionKey key, Partition source, DeadLetterSettings settings, DeadLetters letters) {
        String topic = environment
                .image()
                .get()
                .topicNames()
                .getOrDefault(key.topicId(), key.topicId().toString());
        DeadLetterRecords records = new DeadLetterRecords(
                key.groupId(), topic, source, settings.copiesRecords(), batchBytes(settings.topic()));
        for (long offset = letters.firstOffset(); offset <= letters.lastOffset(); ) {
            DeadLetterRecords.Batch batch = records.next(letters, offset);
            Errors error = produce(settings.topic(), key.partition(), batch.records());
            if (error != Errors.NONE) {
                return error.message();
            }
            offset = batch.nextOffset();
        }
        return null;
    }

    private int batchBytes(String topic) {
        String own = environment
                .image()
                .get()
                .configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
        return own == null ? DEFAULT_BATCH_BYTES : Integer.parseInt(own.trim());
    }

    private Errors produce(String topic, int sourcePartition, MemoryRecords records) {
        Errors error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt > 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS << attempt));
            }
            TopicImage found = environment.image().get().topics().get(topic);
            if (found == null) {
                environment.createDeadLetterTopic().accept(topic);
            } else {
                error = produceOnce(found, sourcePartition % found.partitions().size(), records);
            }
            if (error == Errors.NONE || !isTemporary(error)) {
                return error;
            }
        }
        return error;
    }

    private static boolean isTemporary(Errors error) {
        return error.exception() instanceof RetriableException;
    }

    private Errors produceOnce(TopicImage topic, int partition, MemoryRecords records) {
        int leader = topic.partitions().get(partition).leader();
        if (leader < 0) {
            return Errors.LEADER_NOT_AVAILABLE;
        }
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setTopicId(topic.id())
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(records))));
        return environment
                .brokers()
                .send(leader, ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion(), request, new ProduceResponseData())
                .thenApply(response -> Errors.forCode(response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst()
                        .errorCode()))
                .exceptionally(_ -> Errors.NETWORK_EXCEPTION)
                .join();
    }
}
