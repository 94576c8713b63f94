package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Creates group coordinators whose share groups have no delivery state. */
public final class GroupCoordinatorFactory {
    private GroupCoordinatorFactory() {}

    /** Creates a coordinator without access to cluster metadata: its consumer groups find no topics. */
    public static GroupCoordinator coordinator(GroupConfig config, ShardEnvironment environment) {
        return coordinator(config, environment, () -> UUID.randomUUID().toString());
    }

    /** As above, with a generator for the random part of member IDs. */
    public static GroupCoordinator coordinator(
            GroupConfig config, ShardEnvironment environment, Supplier<String> memberIds) {
        return coordinator(config, environment, memberIds, GroupContextSource.EMPTY);
    }

    public static GroupCoordinator coordinator(
            GroupConfig config, ShardEnvironment environment, GroupContextSource contextSource) {
        return coordinator(config, environment, () -> UUID.randomUUID().toString(), contextSource);
    }

    public static GroupCoordinator coordinator(
            GroupConfig config,
            ShardEnvironment environment,
            Supplier<String> memberIds,
            GroupContextSource contextSource) {
        ShareStateStore noState = _ -> CompletableFuture.completedFuture(ShareStateResult.DONE);
        return GroupCoordinatorService.create(config, environment, memberIds, contextSource, noState);
    }
}
