package io.millrace.coordinator.group;

import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.GroupCoordinator.PendingOffset;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * A command for one shard: a request with the handle for its reply, or an event such as a timeout.
 * {@code GroupCoordinatorShard} decides what it changes.
 *
 * <p>Timeouts can arrive early, because deadlines are extended without a new timer. The group then schedules the next
 * one.
 */
public sealed interface GroupShardCommand {
    /** @param newMemberId a unique member ID, in case the request has none */
    record Join(
            GroupClient client,
            JoinGroupRequestData request,
            String newMemberId,
            ReplyHandle<JoinGroupResponseData> replyHandle)
            implements GroupShardCommand {}

    record Sync(SyncGroupRequestData request, ReplyHandle<SyncGroupResponseData> replyHandle)
            implements GroupShardCommand {}

    record Heartbeat(HeartbeatRequestData request, ReplyHandle<HeartbeatResponseData> replyHandle)
            implements GroupShardCommand {}

    record Leave(GroupClient client, LeaveGroupRequestData request, ReplyHandle<LeaveGroupResponseData> replyHandle)
            implements GroupShardCommand {}

    record CommitOffsets(
            GroupClient client, OffsetCommitRequestData request, ReplyHandle<OffsetCommitResponseData> replyHandle)
            implements GroupShardCommand {}

    record CommitInTransaction(
            GroupClient client,
            TransactionalProducer producer,
            OffsetCommitRequestData request,
            ReplyHandle<OffsetCommitResponseData> replyHandle)
            implements GroupShardCommand {}

    record FetchOffsets(
            OffsetFetchRequestGroup request, boolean requireStable, ReplyHandle<OffsetFetchResponseGroup> replyHandle)
            implements GroupShardCommand {}

    record DeleteOffsets(OffsetDeleteRequestData request, ReplyHandle<OffsetDeleteResponseData> replyHandle)
            implements GroupShardCommand {}

    record ConsumerHeartbeat(
            GroupClient client,
            ConsumerGroupHeartbeatRequestData request,
            ReplyHandle<ConsumerGroupHeartbeatResponseData> replyHandle)
            implements GroupShardCommand {}

    record ConsumerDescribe(String groupId, ReplyHandle<ConsumerGroupDescribeResponseData.DescribedGroup> replyHandle)
            implements GroupShardCommand {}

    record ShareHeartbeat(
            GroupClient client,
            ShareGroupHeartbeatRequestData request,
            ReplyHandle<ShareGroupHeartbeatResponseData> replyHandle)
            implements GroupShardCommand {}

    record ShareDescribe(String groupId, ReplyHandle<ShareGroupDescribeResponseData.DescribedGroup> replyHandle)
            implements GroupShardCommand {}

    record StreamsHeartbeatRequest(
            GroupClient client, StreamsGroupHeartbeatRequestData request, ReplyHandle<StreamsHeartbeat> replyHandle)
            implements GroupShardCommand {}

    record StreamsDescribe(String groupId, ReplyHandle<StreamsGroupDescribeResponseData.DescribedGroup> replyHandle)
            implements GroupShardCommand {}

    /** Lists the offsets that the open transactions of some producers have committed. */
    record ListPendingOffsets(Set<Long> producerIds, ReplyHandle<ShardList<PendingOffset>> replyHandle)
            implements GroupShardCommand {}

    /** Finds the partitions of a share group that have delivery state. */
    record FindSharePartitions(String groupId, ReplyHandle<ShareGroupPartitions> replyHandle)
            implements GroupShardCommand {}

    /**
     * Changes which partitions of a share group have delivery state.
     *
     * @param needsEmptyGroup false if no state changes that a member may use
     */
    record ChangeSharePartitions(
            String groupId,
            List<ShareStateTopic> added,
            Set<Uuid> removedTopics,
            boolean needsEmptyGroup,
            ReplyHandle<ShareGroupPartitions> replyHandle)
            implements GroupShardCommand {}

    record Describe(GroupClient client, String groupId, ReplyHandle<DescribedGroup> replyHandle)
            implements GroupShardCommand {}

    /**
     * Lists the groups of the shard.
     *
     * @param states names of group states in lower case; empty for all
     * @param types names of group types in lower case; empty for all
     */
    record ListAll(Set<String> states, Set<String> types, ReplyHandle<ShardList<ListedGroup>> replyHandle)
            implements GroupShardCommand {}

    record Delete(String groupId, ReplyHandle<DeletableGroupResult> replyHandle) implements GroupShardCommand {}

    record EndTransaction(EncodedRecord.EndOfTransaction end, ReplyHandle<Errors> replyHandle)
            implements GroupShardCommand {}

    /** Topics were created or deleted, or got other partitions or replicas. */
    record TopicsChanged(List<String> topics) implements GroupShardCommand {}

    record TopicsDeleted(List<String> topics) implements GroupShardCommand {}

    /** The shard was loaded from the log. */
    record Loaded() implements GroupShardCommand {}

    /** A scheduled check is due. It is dropped if the group has another type by then. */
    sealed interface GroupCheck extends GroupShardCommand {
        String groupId();

        ScheduledCheck check();
    }

    record ConsumerGroupCheck(String groupId, ScheduledCheck check) implements GroupCheck {}

    record ShareGroupCheckDue(String groupId, ScheduledCheck check) implements GroupCheck {}

    record StreamsGroupCheckDue(String groupId, ScheduledCheck check) implements GroupCheck {}

    /** The session of a classic member, or of a pending member ID, has expired. */
    record SessionTimeout(String groupId, String memberId) implements GroupShardCommand {}

    /** The deadline for the join phase of a classic group has passed. */
    record JoinTimeout(String groupId) implements GroupShardCommand {}

    /** The deadline for the SyncGroup requests of a classic group has passed. */
    record SyncTimeout(String groupId) implements GroupShardCommand {}

    /** The assignment that the leader of a classic group sent does not fit in a batch of the log. */
    record AssignmentTooLarge(String groupId, int generation) implements GroupShardCommand {}

    /** The next check for expired offsets is due. */
    record ExpireOffsets() implements GroupShardCommand {}
}
