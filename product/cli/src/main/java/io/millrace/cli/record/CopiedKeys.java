package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.SplitKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Stops {@code produce} before a copy whose key the input has had in another partition, if the topic is compacted. A pipe can be read
 * only once, so with more keys than fit the memory it checks a sample of them. {@link DumpFile} checks a file before anything is sent.
 */
final class CopiedKeys {
    private final ClientOptions client;
    private final String topic;

    /** Null for a pipe. */
    private final @Nullable DumpFile file;

    private boolean hasCopies;

    /** Null once the file is checked, or it is known that the order does not matter. */
    private @Nullable SplitKeys keys = new SplitKeys();

    CopiedKeys(ClientOptions client, String topic, @Nullable DumpFile file) {
        this.file = file;
        this.client = client;
        this.topic = topic;
    }

    /** Asks the cluster: see {@link SplitKeys#needForOrder}. */
    static Optional<String> needForOrder(ClientOptions client, List<String> topics) {
        try (Admin admin = client.admin()) {
            return SplitKeys.needForOrder(topics, name -> cleanupPolicy(admin, name));
        }
    }

    private static @Nullable String cleanupPolicy(Admin admin, String topic) {
        try {
            return new ResourceReader(admin)
                    .topicConfig(topic)
                    .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                    .value();
        } catch (AuthorizationException _) {
            return null;
        }
    }

    static String explain(int partition, int earlierPartition, String needForOrder) {
        return "is from partition " + partition + ", and earlier from partition " + earlierPartition
                + ", so it is unknown which of its records is the latest. " + needForOrder
                + " Send the older records and the newer ones in two runs. 'millrace consume' selects them with"
                + " --partition, or with --to and --from.";
    }

    /** Returns the partitioner of the originals, if the input is a file of copies. */
    Optional<KeyPartitioner> originalPartitioner() {
        return file != null && hasCopies ? file.partitioner() : Optional.empty();
    }

    void check(byte[] key, int originalPartition, Producer<?, ?> producer) {
        if (file != null && !hasCopies) {
            // This may create the topic, which the other brokers learn a moment later.
            producer.partitionsFor(topic);
            RequestRetries.call(() -> needForOrder(client, List.of(topic))).ifPresent(file::refuseSplitKeys);
            keys = null;
        }
        hasCopies = true;
        OptionalInt other = keys == null ? OptionalInt.empty() : keys.add(key, originalPartition);
        if (other.isPresent()) {
            needForOrder(client, List.of(topic)).ifPresent(reason -> {
                throw CliException.failed("Its key " + explain(originalPartition, other.getAsInt(), reason));
            });
            keys = null;
        }
    }
}
