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
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Stops {@code produce} before its first copy into a compacted topic, if an old value of a key could replace the latest one. A pipe can be
 * read only once and may never end, so it is refused wherever a file would be checked.
 */
final class CopiedKeys {
    private final ClientOptions client;
    private final String topic;

    /** Null for a pipe. */
    private final @Nullable DumpFile file;

    private final boolean keepsPartitions;
    private boolean isChecked;

    CopiedKeys(ClientOptions client, String topic, @Nullable DumpFile file, boolean keepsPartitions) {
        this.keepsPartitions = keepsPartitions;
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

    /** Call it before each copy that has a key and a partition. */
    void check(Producer<?, ?> producer) {
        if (isChecked) {
            return;
        }
        // This may create the topic, which the other brokers learn a moment later.
        List<PartitionInfo> partitions = producer.partitionsFor(topic);
        RequestRetries.call(() -> needForOrder(client, List.of(topic))).ifPresent(need -> {
            if (keepsPartitions) {
                KeptPartitions.of(client, partitions, need)
                        .ifPresent(kept -> requireFile(need).check(kept));
            } else {
                requireFile(need).refuseSplitKeys(need);
            }
        });
        isChecked = true;
    }

    private DumpFile requireFile(String needForOrder) {
        if (file == null) {
            throw CliException.usage(
                    "A pipe cannot be checked for a key that is in two partitions. " + needForOrder
                            + " Save the input in a file, and name it with --file."
                            + (keepsPartitions
                                    ? ""
                                    : " If the topic is empty and has as many partitions as the source, you can add --keep-partitions instead."));
        }
        return file;
    }
}
