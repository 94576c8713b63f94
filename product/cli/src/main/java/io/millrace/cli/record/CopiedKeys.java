package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.formats.SplitKeys;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Stops {@code produce} before its first copy into a compacted topic, unless each key of the input comes from one partition. A pipe can be
 * read only once and may never end, so it is refused.
 */
final class CopiedKeys {
    private final ClientOptions client;
    private final String topic;

    /** Null for a pipe. */
    private final @Nullable DumpFile file;

    private boolean isChecked;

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

    /** Call it before each copy that is placed by its key. */
    void check(Producer<?, ?> producer) {
        if (isChecked) {
            return;
        }
        // This may create the topic, which the other brokers learn a moment later.
        producer.partitionsFor(topic);
        Optional<String> need = RequestRetries.call(() -> needForOrder(client, List.of(topic)));
        if (need.isPresent()) {
            if (file == null) {
                throw CliException.usage(
                        "A pipe cannot be checked for a key that comes from two partitions. " + need.get()
                                + " Save the input in a file, and name it with --file. If the topic is empty and has as many"
                                + " partitions as the source, you can add --keep-partitions instead.");
            }
            file.refuseSplitKeys(need.get());
        }
        isChecked = true;
    }
}
