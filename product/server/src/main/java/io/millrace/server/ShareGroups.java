package io.millrace.server;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.groups.ShardElections;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.state.StateBudget;
import io.millrace.queues.handlers.AlterShareGroupOffsetsHandler;
import io.millrace.queues.handlers.DeleteShareGroupOffsetsHandler;
import io.millrace.queues.handlers.DeleteShareGroupStateHandler;
import io.millrace.queues.handlers.DescribeShareGroupOffsetsHandler;
import io.millrace.queues.handlers.InitializeShareGroupStateHandler;
import io.millrace.queues.handlers.ReadShareGroupStateHandler;
import io.millrace.queues.handlers.ReadShareGroupStateSummaryHandler;
import io.millrace.queues.handlers.ShareAcknowledgeHandler;
import io.millrace.queues.handlers.ShareFetchHandler;
import io.millrace.queues.handlers.ShareGroupDescribeHandler;
import io.millrace.queues.handlers.ShareGroupHeartbeatHandler;
import io.millrace.queues.handlers.ShareGroupOffsets;
import io.millrace.queues.handlers.WriteShareGroupStateHandler;
import io.millrace.queues.redrive.DeadLetterCounter;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.ShareEnvironment;
import io.millrace.queues.share.SharePartitions;
import io.millrace.queues.share.ShareSessions;
import io.millrace.queues.state.ShareCoordinator;
import io.millrace.replication.Replicas;
import java.util.List;
import org.apache.kafka.common.internals.Topic;

/**
 * Share groups on this broker (KIP-932). Real and simulated brokers share this class.
 *
 * @param coordinator stores delivery state, for the shards that this broker leads
 * @param states the same for all shards, by way of the other brokers
 * @param requests the members that fetch from this broker
 * @param latest the ends of partitions, also of those that others lead
 * @param deadLetters counts those that wait for a redrive
 */
public record ShareGroups(
        ShareCoordinator coordinator,
        ShareStateStore states,
        ShareRequests requests,
        LatestOffsets latest,
        DeadLetterCounter deadLetters,
        int fetchBytesMax) {
    public static ShareGroups create(
            ConfigValues values,
            ShareCoordinator coordinator,
            Replicas replicas,
            StateBudget sessionBudget,
            ShareEnvironment environment) {
        SharePartitions partitions = new SharePartitions(environment, sessionBudget);
        ShareSessions sessions = new ShareSessions(
                environment, partitions, values.intValue(BrokerShareGroupKeys.MAX_SESSIONS), sessionBudget);
        var requests = new ShareRequests(environment.image(), replicas, partitions, sessions);
        return new ShareGroups(
                coordinator,
                environment.states(),
                requests,
                new LatestOffsets(environment.image(), environment.brokers()),
                new DeadLetterCounter(requests),
                values.intValue(BrokerConfigs.FETCH_MAX_BYTES));
    }

    public List<ApiHandler<?>> handlers(GroupCoordinator groups) {
        ShareGroupOffsets offsets = new ShareGroupOffsets(groups, states, latest, requests.image());
        return List.of(
                new DescribeShareGroupOffsetsHandler(offsets),
                new AlterShareGroupOffsetsHandler(offsets),
                new DeleteShareGroupOffsetsHandler(offsets),
                new ShareGroupHeartbeatHandler(groups, requests.image()),
                new ShareGroupDescribeHandler(groups),
                new ShareFetchHandler(requests, fetchBytesMax),
                new ShareAcknowledgeHandler(requests),
                new InitializeShareGroupStateHandler(coordinator),
                new ReadShareGroupStateHandler(coordinator),
                new WriteShareGroupStateHandler(coordinator),
                new DeleteShareGroupStateHandler(coordinator),
                new ReadShareGroupStateSummaryHandler(coordinator));
    }

    /** Follows the leaders of {@code __share_group_state}, and deletes the state of topics that cannot be restored any more. */
    public MetadataLog.ImageListener elections(int brokerId) {
        ShardElections elections = new ShardElections(brokerId, Topic.SHARE_GROUP_STATE_TOPIC_NAME, coordinator);
        return (before, after, delta) -> {
            elections.changed(before, after, delta);
            boolean isAnyDeleted = delta.topics().stream()
                    .map(before.topics()::get)
                    .anyMatch(topic -> topic != null && !after.topicNames().containsKey(topic.id()));
            if (isAnyDeleted
                    || after.deleted().kept().size() < before.deleted().kept().size()) {
                coordinator.onTopicsDeleted();
            }
        };
    }
}
