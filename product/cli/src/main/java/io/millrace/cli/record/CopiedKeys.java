package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.client.ResourceReader;
import io.millrace.formats.SplitKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Stops {@code produce} before a copy whose key the input has had in another partition, if the topic is compacted. The input can be read
 * only once, so with more keys than fit the memory it checks a sample of them.
 */
final class CopiedKeys {
    private final ClientOptions client;
    private final String topic;

    /** Null once it is known that the order does not matter. */
    private @Nullable SplitKeys keys = new SplitKeys();

    CopiedKeys(ClientOptions client, String topic) {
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

    void check(byte[] key, int originalPartition) {
        OptionalInt other = keys == null ? OptionalInt.empty() : keys.add(key, originalPartition);
        if (other.isPresent()) {
            needForOrder(client, List.of(topic)).ifPresent(reason -> {
                throw CliException.failed("Its key is from partition " + originalPartition
                        + ", and earlier from partition " + other.getAsInt()
                        + ", so it is unknown which of its records is the latest. " + reason
                        + " Send the older records and the newer ones in two runs. 'millrace consume' selects them with"
                        + " --partition, or with --to and --from.");
            });
            keys = null;
        }
    }
}
