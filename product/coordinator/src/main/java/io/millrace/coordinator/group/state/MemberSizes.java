package io.millrace.coordinator.group.state;

import static io.millrace.protocol.state.HeapSizes.MAP_ENTRY;

import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.MemberMetadataValue;
import io.millrace.coordinator.group.record.ShareMemberMetadata;
import io.millrace.coordinator.group.record.StreamsMemberMetadata;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.share.ShareGroupState;
import io.millrace.coordinator.group.share.ShareMember;
import io.millrace.coordinator.group.streams.StreamsGroupState;
import io.millrace.coordinator.group.streams.StreamsMember;
import io.millrace.protocol.state.HeapSizes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of group members in bytes, with their index entries and timers. A member that does not exist has 0. */
final class MemberSizes {
    private static final int MEMBER = 600;
    private static final int PENDING_MEMBER = 250;

    /** A partition or a task in a set. */
    private static final int ASSIGNED = 48;

    private MemberSizes() {}

    static long of(@Nullable ClassicGroupMember member) {
        if (member == null) {
            return 0;
        }
        long bytes = MEMBER
                + 3 * HeapSizes.of(member.memberId())
                + HeapSizes.of(member.groupInstanceId())
                + HeapSizes.of(member.clientId())
                + member.assignment().size();
        for (ClassicGroupMember.Protocol protocol : member.protocols()) {
            bytes += ofProtocol(protocol.name(), protocol.metadata().size());
        }
        return bytes;
    }

    static long ofPending(String memberId) {
        return PENDING_MEMBER + HeapSizes.of(memberId);
    }

    private static long ofProtocol(String name, int metadataBytes) {
        return 2 * MAP_ENTRY + HeapSizes.of(name) + metadataBytes;
    }

    private static long ofIds(String groupId, String memberId, String clientId) {
        return MEMBER + HeapSizes.of(groupId) + 3 * HeapSizes.of(memberId) + HeapSizes.of(clientId);
    }

    static long of(ConsumerGroupState group, String memberId) {
        ConsumerMember member = group.members().get(memberId);
        if (member == null) {
            return 0;
        }
        MemberMetadataValue metadata = member.metadata();
        int owned = member.assignment().assigned().size()
                + member.assignment().pendingRevocation().size();
        long bytes = ofIds(group.groupId(), memberId, metadata.clientId())
                + HeapSizes.of(metadata.instanceId())
                + HeapSizes.of(metadata.rackId())
                + HeapSizes.of(metadata.regex())
                + HeapSizes.of(metadata.topics())
                + (long) MAP_ENTRY * metadata.topics().size()
                + (long) (ASSIGNED + MAP_ENTRY) * owned;
        MemberMetadataValue.ClassicMetadata classic = metadata.classic();
        if (classic != null) {
            for (MemberMetadataValue.ClassicProtocol protocol : classic.protocols()) {
                bytes += ofProtocol(protocol.name(), protocol.metadata().size());
            }
        }
        return bytes;
    }

    static long of(ShareGroupState group, String memberId) {
        ShareMember member = group.members().get(memberId);
        if (member == null) {
            return 0;
        }
        ShareMemberMetadata metadata = member.metadata();
        return ofIds(group.groupId(), memberId, metadata.clientId())
                + HeapSizes.of(metadata.rackId())
                + HeapSizes.of(metadata.topics())
                + (long) ASSIGNED * member.assignment().partitions().size();
    }

    static long of(StreamsGroupState group, String memberId) {
        StreamsMember member = group.members().get(memberId);
        if (member == null) {
            return 0;
        }
        StreamsMemberMetadata metadata = member.metadata();
        StreamsMemberMetadata.UserEndpoint endpoint = metadata.userEndpoint();
        return ofIds(group.groupId(), memberId, metadata.clientId())
                + HeapSizes.of(metadata.instanceId())
                + HeapSizes.of(metadata.rackId())
                + HeapSizes.of(metadata.processId())
                + HeapSizes.of(metadata.clientTags())
                + (endpoint == null ? 0 : HeapSizes.of(endpoint.host()))
                + ofTasks(member.assignment().assigned())
                + ofTasks(member.assignment().revoking())
                + (long) ASSIGNED * member.assignment().activeSince().size()
                + ofTaskOffsets(member);
    }

    /** Members report these in heartbeats, and no record has them. */
    static long ofTaskOffsets(StreamsMember member) {
        return 2L
                * MAP_ENTRY
                * (member.taskOffsets().offsets().size()
                        + member.taskOffsets().endOffsets().size());
    }

    static long ofTarget(ConsumerGroupState group, String memberId) {
        return ofTarget(memberId, group.targetAssignments().get(memberId));
    }

    static long ofTarget(ShareGroupState group, String memberId) {
        return ofTarget(memberId, group.targetAssignments().get(memberId));
    }

    private static long ofTarget(String memberId, @Nullable Set<AssignedPartition> target) {
        return target == null ? 0 : MAP_ENTRY + HeapSizes.of(memberId) + (long) ASSIGNED * target.size();
    }

    static long ofTarget(StreamsGroupState group, String memberId) {
        StreamsTasks target = group.targetAssignments().get(memberId);
        return target == null ? 0 : MAP_ENTRY + HeapSizes.of(memberId) + ofTasks(target);
    }

    private static long ofTasks(StreamsTasks tasks) {
        return ofTasks(tasks.active()) + ofTasks(tasks.standby()) + ofTasks(tasks.warmup());
    }

    private static long ofTasks(Set<StreamsTask> tasks) {
        return MAP_ENTRY + (long) ASSIGNED * tasks.size();
    }
}
