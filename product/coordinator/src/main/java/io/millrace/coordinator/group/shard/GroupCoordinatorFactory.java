package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Creates group coordinators. */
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

    /** As above, with the store of the share groups' delivery state. */
    public static GroupCoordinator coordinator(
            GroupConfig config,
            ShardEnvironment environment,
            GroupContextSource contextSource,
            ShareStateStore shareStates) {
        return coordinator(config, environment, () -> UUID.randomUUID().toString(), contextSource, shareStates);
    }

    /**
     * Creates a coordinator that leads no shard yet. Closing it does not stop the threads of the environment.
     *
     * @param memberIds generates the random part of member IDs
     * @param contextSource supplies the topics and configuration for consumer groups
     */
    public static GroupCoordinator coordinator(
            GroupConfig config,
            ShardEnvironment environment,
            Supplier<String> memberIds,
            GroupContextSource contextSource) {
        ShareStateStore noState = _ -> CompletableFuture.completedFuture(ShareStateResult.DONE);
        return coordinator(config, environment, memberIds, contextSource, noState);
    }

    private static GroupCoordinator coordinator(
            GroupConfig config,
            ShardEnvironment environment,
            Supplier<String> memberIds,
            GroupContextSource contextSource,
            ShareStateStore shareStates) {
        var runtime = new ShardRuntime<>(
                config.offsetsTopicPartitions(),
                new GroupCoordinatorShardFactory(config, contextSource),
                environment,
                new ShardLimits(config.maxWaitingRequests(), config.maxBatchBytes()));
        var validation = new ConsumerHeartbeatValidation(contextSource, environment.loader());
        return new GroupCoordinatorService(config, runtime, memberIds, validation, shareStates);
    }
}
