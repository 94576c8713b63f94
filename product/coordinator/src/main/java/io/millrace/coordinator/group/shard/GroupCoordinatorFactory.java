package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.UUID;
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
        return new GroupCoordinatorService(
                config,
                runtime(config, environment, contextSource),
                () -> UUID.randomUUID().toString(),
                new ConsumerHeartbeatValidation(contextSource, environment.loader()),
                shareStates);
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
        return new GroupCoordinatorService(
                config,
                runtime(config, environment, contextSource),
                memberIds,
                new ConsumerHeartbeatValidation(contextSource, environment.loader()));
    }

    private static ShardRuntime<GroupShardCommand, GroupShardChange> runtime(
            GroupConfig config, ShardEnvironment environment, GroupContextSource contextSource) {
        return new ShardRuntime<>(
                config.offsetsTopicPartitions(),
                new GroupCoordinatorShardFactory(config, contextSource),
                environment,
                new ShardLimits(config.maxWaitingRequests(), config.maxBatchBytes()));
    }
}
