package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.ChangeSharePartitions;
import io.millrace.coordinator.group.GroupShardCommand.CommitInTransaction;
import io.millrace.coordinator.group.GroupShardCommand.CommitOffsets;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerGroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.GroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.GroupShardCommand.ShareHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.StreamsHeartbeatRequest;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.consumer.ScheduledCheck;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupFootprint;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.protocol.state.StateBudget.Priority;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Ranks the commands that make groups grow, for a full memory budget. New groups are refused first, then new members and
 * offsets of further partitions. Deleting and ending a transaction are never refused. Timers count too: a new topic
 * can enlarge the assignments of all groups at once. Members that replace earlier ones have room of their own.
 */
final class GroupAdmission {
    /** Clients such as Kafka Streams keep a timestamp in the metadata of an offset. */
    private static final int USUAL_METADATA_CHARS = 32;

    private static final Admission NEW_GROUP =
            new Admission(Priority.NEW, Errors.GROUP_MAX_SIZE_REACHED, "a new group");

    /** Retriable: the member may replace one that has crashed, and has room when that session has expired. */
    private static final Admission NEW_MEMBER =
            new Admission(Priority.ADDITION, Errors.COORDINATOR_NOT_AVAILABLE, "a new member of a group");

    private static final Admission OFFSETS_OF_NEW_GROUP =
            new Admission(Priority.NEW, Errors.INVALID_COMMIT_OFFSET_SIZE, "the offsets of a new group");
    private static final Admission NEW_OFFSETS = new Admission(
            Priority.ADDITION, Errors.INVALID_COMMIT_OFFSET_SIZE, "the offsets of further partitions of a group");
    private static final Admission LARGER_OFFSETS =
            new Admission(Priority.ADDITION, Errors.COORDINATOR_NOT_AVAILABLE, "larger metadata of offsets");
    private static final Admission COMMIT = Admission.ongoing("an offset commit");
    private static final Admission REBALANCE = Admission.ongoing("a subscription or an assignment of a group");
    private static final Admission REMOVAL = new Admission(
            Priority.CLEANUP, Errors.COORDINATOR_NOT_AVAILABLE, "a larger assignment after a member has left");

    private GroupAdmission() {}

    static Optional<Admission> of(GroupStore store, GroupShardCommand command) {
        return switch (command) {
            case Join join -> Optional.of(ofJoin(store, join.request()));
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
            case Sync sync ->
                Optional.of(resumable(REBALANCE, store, sync.request().groupId()));
            case Leave _ -> Optional.of(REMOVAL);
            case GroupCheck due ->
                ofCheck(
                        store,
                        due.groupId(),
                        due.check() instanceof ScheduledCheck.SessionTimeout
                                || due.check() instanceof ScheduledCheck.RebalanceTimeout);
            default -> Optional.empty();
        };
    }

    /** One refresh stands for any number of changes of topics, so postponed ones do not add up. */
    static GroupShardCommand postponed(GroupShardCommand timer) {
        return timer instanceof ConsumerGroupCheck due && due.check() instanceof ScheduledCheck.TopicsChanged
                ? new ConsumerGroupCheck(due.groupId(), new ScheduledCheck.TopicRefresh())
                : timer;
    }

    private static Optional<Admission> ofCheck(GroupStore store, String groupId, boolean removesMember) {
        return Optional.of(removesMember ? REMOVAL : resumable(REBALANCE, store, groupId));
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
        return resumable(GroupMembership.isMember(group, memberId) ? REBALANCE : NEW_MEMBER, store, groupId);
    }

    /** A static member takes the place of its predecessor in one step. */
    private static Admission ofJoin(GroupStore store, JoinGroupRequestData request) {
        String groupId = request.groupId();
        if (request.groupInstanceId() != null
                && request.memberId().isEmpty()
                && store.group(groupId) instanceof ClassicGroup group
                && group.members().staticMembers().containsKey(request.groupInstanceId())) {
            long bytesMax = store.footprint(groupId).peakBytes() + GroupFootprint.SLACK_BYTES;
            return REBALANCE.resumingIf(() -> store.footprint(groupId).bytes() <= bytesMax);
        }
        return ofMember(store, groupId, request.memberId());
    }

    private static Admission resumable(Admission admission, GroupStore store, String groupId) {
        GroupFootprint before = store.footprint(groupId);
        return admission.resumingIf(() -> store.footprint(groupId).resumes(before));
    }

    /** A transaction needs room for one pending copy of the offsets that it replaces, and gives it back at its end. */
    private static Admission ofCommit(GroupStore store, OffsetCommitRequestData request) {
        if (store.group(request.groupId()) == null) {
            return OFFSETS_OF_NEW_GROUP;
        }
        boolean fromMember = request.generationIdOrMemberEpoch() >= 0;
        boolean isLarger = false;
        boolean replacesOnly = true;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                var known = store.offset(request.groupId(), id);
                if (known == null) {
                    return fromMember ? COMMIT : NEW_OFFSETS;
                }
                int chars = Objects.requireNonNullElse(partition.committedMetadata(), "")
                        .length();
                isLarger |=
                        chars > Math.max(USUAL_METADATA_CHARS, known.metadata().length());
                replacesOnly &= chars <= known.metadata().length() && !store.hasPendingOffset(request.groupId(), id);
            }
        }
        if (replacesOnly) {
            return COMMIT.resumingIf(() -> true);
        }
        return isLarger && !fromMember ? LARGER_OFFSETS : COMMIT;
    }
}
