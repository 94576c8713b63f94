package io.millrace.queues.share;

import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.WakeTimer;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.remote.read.TieredReads;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * What share-partitions use of this broker.
 *
 * @param blocking runs work that may block
 * @param deadLetterWriters runs writes to dead-letter topics, which wait for other brokers
 * @param createDeadLetterTopic creates a topic for a user in the background
 * @param maxMessageBytes finds the {@code max.message.bytes} of a topic
 */
public record ShareEnvironment(
        ShareStateStore states,
        BrokerRequests brokers,
        TieredReads reads,
        Supplier<ClusterImage> image,
        ShareGroupSettings.Defaults defaults,
        Supplier<Timestamps> clock,
        WakeTimer timer,
        Executor blocking,
        Executor deadLetterWriters,
        Authorizer authorizer,
        BiConsumer<String, ClientAccess> createDeadLetterTopic,
        ToIntFunction<String> maxMessageBytes,
        DeadLetterCounts deadLetterCounts) {
    ShareGroupSettings settings(String groupId) {
        return defaults.of(image.get(), groupId);
    }

    /** Time of a steady clock. */
    long nowMs() {
        return clock.get().steadyMs();
    }
}
