package io.millrace.queues.handlers;

import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the requests for the offsets of share groups use.
 *
 * @param groups knows which partitions a group has delivery state for
 * @param states the delivery state, by way of the other brokers
 */
public record ShareGroupOffsets(
        GroupCoordinator groups, ShareStateStore states, LatestOffsets latest, Supplier<ClusterImage> image) {
    /** Returns the reason why a standby refuses a client's change of a group's offsets in these topics. */
    Optional<String> refusal(RequestContext context, String group, Stream<String> topics) {
        return topics.filter(_ -> !context.access().isBroker())
                .flatMap(topic -> ReadOnly.group(image.get(), group, topic).stream())
                .findFirst();
    }
}
