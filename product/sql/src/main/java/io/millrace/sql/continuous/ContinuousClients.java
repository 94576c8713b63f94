package io.millrace.sql.continuous;

import io.millrace.client.OffsetReader;
import io.millrace.sql.continuous.assign.SharedPartitionsAssignor;
import io.millrace.sql.continuous.assign.SingleOwnerAssignor;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** The Kafka clients of a continuous query. The user's properties replace the defaults here, but not what exactly-once needs. */
public record ContinuousClients(Admin admin, Consumer<byte[], byte[]> consumer, Map<String, Object> properties)
        implements AutoCloseable {
    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    /** @param admin stays open */
    public static ContinuousClients open(Admin admin, Pipeline pipeline, Map<String, Object> properties) {
        Map<String, Object> config = new HashMap<>(Map.of(
                ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000,
                ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 1_000,
                ConsumerConfig.METADATA_MAX_AGE_CONFIG, 5_000, // finds new partitions before their records are late
                ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 8 << 20,
                ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1));
        config.putAll(properties);
        config.putAll(Map.of(
                ConsumerConfig.GROUP_ID_CONFIG,
                pipeline.group(),
                ConsumerConfig.GROUP_PROTOCOL_CONFIG,
                "classic",
                ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
                (pipeline.windows() == null ? SharedPartitionsAssignor.class : SingleOwnerAssignor.class).getName(),
                SharedPartitionsAssignor.QUERY_CONFIG,
                pipeline.queryHash(),
                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                "read_committed",
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "none",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                false,
                ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
                false));
        return new ContinuousClients(
                admin,
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer()),
                properties);
    }

    /** Creates a consumer outside the group. */
    public Consumer<byte[], byte[]> reader() {
        Map<String, Object> config = new HashMap<>(properties);
        config.keySet().removeAll(List.of(ConsumerConfig.GROUP_ID_CONFIG, ConsumerConfig.GROUP_INSTANCE_ID_CONFIG));
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** @param transactionalId null for a producer without transactions */
    Producer<byte[], byte[]> producer(@Nullable String transactionalId) {
        Map<String, Object> config = new HashMap<>(Map.of(
                ProducerConfig.BATCH_SIZE_CONFIG,
                128 << 10,
                ProducerConfig.LINGER_MS_CONFIG,
                50,
                ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
                32 << 20, // the topic's limit decides
                ProducerConfig.RETRY_BACKOFF_MS_CONFIG,
                20));
        config.putAll(properties);
        config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
        config.putAll(Map.of(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true, ProducerConfig.ACKS_CONFIG, "all"));
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    Map<TopicPartition, Long> logStarts(Collection<TopicPartition> partitions) {
        return new OffsetReader(admin).withRetries().list(partitions, OffsetSpec.earliest());
    }

    /** Returns the last stable offsets. */
    Map<TopicPartition, Long> stableEnds(Collection<TopicPartition> partitions) {
        return new OffsetReader(admin)
                .withRetries()
                .list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
    }

    /** Does not wait for open transactions. */
    Map<TopicPartition, OffsetAndMetadata> offsets(String group) {
        return new OffsetReader(admin).committed(group);
    }

    static <T> T await(KafkaFuture<T> result) {
        try {
            return result.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
    }
}
