package io.millrace.cli.record;

import io.millrace.cli.command.ClientOptions;
import io.millrace.client.ResourceReader;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Chooses the {@code batch.size} of {@code produce} and {@code replay}. A batch should fit the topic's {@code max.message.bytes}, because the producer
 * otherwise has to split it and send it again.
 */
final class ProduceBatchSize {
    static final int USUAL_BYTES = 64 << 10;
    static final int LARGE_BYTES = 256 << 10;
    static final long LARGE_FILE_BYTES = 16 << 20;

    private ProduceBatchSize() {}

    /** @param inputBytes 0 if the size of the input is unknown */
    static int of(
            ClientOptions client, String topic, String acks, String compression, long inputBytes, boolean hasKeys) {
        Map<String, Object> config = client.withUserProperties(new HashMap<>(
                Map.of(ProducerConfig.ACKS_CONFIG, acks, ProducerConfig.COMPRESSION_TYPE_CONFIG, compression)));
        return choose(config, inputBytes, hasKeys, () -> topicLimit(client, topic));
    }

    static int ofCopies(ClientOptions client, String topic) {
        return Math.min(USUAL_BYTES, topicLimit(client, topic).orElse(USUAL_BYTES));
    }

    /**
     * Records without keys fill one batch after the other, so each request has only one, and larger batches save requests. A small input
     * would then miss partitions. Records with keys need a buffer of the batch size for each partition, however few they are. The size of a
     * compressed batch is only estimated, and can be many times the batch size.
     *
     * @param topicLimit costs a further connection. It is not asked for a small input, or one of unknown size, with acks=all
     */
    static int choose(Map<String, Object> config, long inputBytes, boolean hasKeys, Supplier<OptionalInt> topicLimit) {
        boolean gainsFromLargeBatches = inputBytes > LARGE_FILE_BYTES
                && !hasKeys
                && "none".equals(config.get(ProducerConfig.COMPRESSION_TYPE_CONFIG));
        if (inputBytes <= USUAL_BYTES
                && Set.of("all", "-1").contains(String.valueOf(config.get(ProducerConfig.ACKS_CONFIG)))) {
            return USUAL_BYTES;
        }
        return Math.min(
                gainsFromLargeBatches ? LARGE_BYTES : USUAL_BYTES,
                topicLimit.get().orElse(USUAL_BYTES));
    }

    /** Empty if the topic does not exist, or the user may not describe its configuration. */
    static OptionalInt topicLimit(ClientOptions client, String topic) {
        try (Admin admin = client.admin()) {
            ConfigEntry limit = new ResourceReader(admin).topicConfig(topic).get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
            return limit == null || limit.value() == null
                    ? OptionalInt.empty()
                    : OptionalInt.of(Integer.parseInt(limit.value()));
        } catch (AuthorizationException | UnknownTopicOrPartitionException | InvalidTopicException e) {
            return OptionalInt
                    .empty(); // the producer may still write to the topic, or create it, or else names the cause
        }
    }
}
