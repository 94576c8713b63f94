package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.ChangeSharePartitions;
import io.millrace.coordinator.group.GroupShardCommand.CommitInTransaction;
import io.millrace.coordinator.group.GroupShardCommand.CommitOffsets;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerGroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.GroupShardCommand.ShareGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.ShareHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.StreamsGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.StreamsHeartbeatRequest;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.share.ShareGroupCheck;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.streams.StreamsGroupCheck;
import io.millrace.protocol.state.StateBudget.Priority;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Ranks the commands that make groups grow, for a full memory budget. New groups are refused first, then new members and
 * offsets of further partitions. Deleting and ending a transaction are never refused. Timers count too: a new topic
 * can enlarge the assignments of all groups at once.
 */
final class GroupAdmission {
    private static final Admission NEW_GROUP =
            new Admission(Priority.NEW, Errors.GROUP_MAX_SIZE_REACHED, "a new group");
    private static final Admission NEW_MEMBER =
            new Admission(Priority.ADDITION, Errors.GROUP_MAX_SIZE_REACHED, "a new member of a group");
    private static final Admission OFFSETS_OF_NEW_GROUP =
            new Admission(Priority.NEW, Errors.INVALID_COMMIT_OFFSET_SIZE, "the offsets of a new group");
    private static final Admission NEW_OFFSETS = new Admission(
            Priority.ADDITION, Errors.INVALID_COMMIT_OFFSET_SIZE, "the offsets of further partitions of a group");
    private static final Admission COMMIT = Admission.ongoing("an offset commit");
    private static final Admission REBALANCE = Admission.ongoing("a subscription or an assignment of a group");
    private static final Admission REMOVAL = new Admission(
            Priority.CLEANUP, Errors.COORDINATOR_NOT_AVAILABLE, "a larger assignment after a member has left");

    private GroupAdmission() {}

    static Optional<Admission> of(GroupStore store, GroupShardCommand command) {
        return switch (command) {
            case Join join ->
                Optional.of(
                        ofMember(store, join.request().groupId(), join.request().memberId()));
            case ConsumerHeartbeat heartbeat -> {
                var request = heartbeat.request();
                yield ofHeartbeat(store, request.groupId(), request.memberId(), request.memberEpoch());
            }
            case ShareHeartbeat heartbeat -> {
                var request = heartbeat.request();
                yield ofHeartbeat(store, request.groupId(), request.memberId(), request.memberEpoch());
            }
            case StreamsHeartbeatRequest heartbeat -> {
                var request = heartbeat.request();
                yield ofHeartbeat(store, request.groupId(), request.memberId(), request.memberEpoch());
            }
            case CommitOffsets commit -> Optional.of(ofCommit(store, commit.request()));
            case CommitInTransaction commit -> Optional.of(ofCommit(store, commit.request()));
            case ChangeSharePartitions change ->
                Optional.of(store.group(change.groupId()) == null ? OFFSETS_OF_NEW_GROUP : REBALANCE);
            case Sync _ -> Optional.of(REBALANCE);
            case Leave _ -> Optional.of(REMOVAL);
            case ConsumerGroupCheck due ->
                ofCheck(due.check() instanceof ScheduledCheck.SessionTimeout
                        || due.check() instanceof ScheduledCheck.RebalanceTimeout);
            case ShareGroupCheckDue due -> ofCheck(due.check() instanceof ShareGroupCheck.SessionTimeout);
            case StreamsGroupCheckDue due ->
                ofCheck(due.check() instanceof StreamsGroupCheck.SessionTimeout
                        || due.check() instanceof StreamsGroupCheck.RebalanceTimeout);
            default -> Optional.empty();
        };
    }

    /** One refresh stands for any number of changes of topics, so postponed ones do not add up. */
    static GroupShardCommand postponed(GroupShardCommand timer) {
        return timer instanceof ConsumerGroupCheck due && due.check() instanceof ScheduledCheck.TopicsChanged
                ? new ConsumerGroupCheck(due.groupId(), new ScheduledCheck.TopicRefresh())
                : timer;
    }

    private static Optional<Admission> ofCheck(boolean removesMember) {
        return Optional.of(removesMember ? REMOVAL : REBALANCE);
    }

    /** A member leaves with a negative epoch. */
    private static Optional<Admission> ofHeartbeat(GroupStore store, String groupId, String memberId, int epoch) {
        return Optional.of(epoch < 0 ? REMOVAL : ofMember(store, groupId, memberId));
    }

    private static Admission ofMember(GroupStore store, String groupId, String memberId) {
        Group group = store.group(groupId);
        if (group == null) {
            return NEW_GROUP;
        }
        return GroupMembership.isMember(group, memberId) ? REBALANCE : NEW_MEMBER;
    }

    private static Admission ofCommit(GroupStore store, OffsetCommitRequestData request) {
        if (store.group(request.groupId()) == null) {
            return OFFSETS_OF_NEW_GROUP;
        }
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (store.offset(request.groupId(), new TopicPartition(topic.name(), partition.partitionIndex()))
                        == null) {
                    return NEW_OFFSETS;
                }
            }
        }
        return COMMIT;
    }
}
