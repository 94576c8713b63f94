package io.millrace.queues.handlers;

import io.millrace.broker.api.LatestOffsets;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import java.util.function.Supplier;

/**
 * What the requests for the offsets of share groups use.
 *
 * @param groups knows which partitions a group has delivery state for
 * @param states the delivery state, by way of the other brokers
 */
public record ShareGroupOffsets(
        GroupCoordinator groups, ShareStateStore states, LatestOffsets latest, Supplier<ClusterImage> image) {}
