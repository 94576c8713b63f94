package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState.Dead;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves DescribeGroups, versions 0 to 6, for one group. Groups of other types than classic are reported as not found,
 * as in Kafka.
 */
final class DescribeGroups {
    private static final int FIRST_VERSION_WITH_NOT_FOUND = 6;

    private DescribeGroups() {}

    static DescribedGroup describe(@Nullable Group group, String groupId, short version) {
        return switch (group) {
            case ClassicGroup classic -> describe(classic);
            case ConsumerGroup consumer -> notFound(groupId, version, "Group " + groupId + " is not a classic group.");
            case ShareGroup share -> notFound(groupId, version, "Group " + groupId + " is not a classic group.");
            case StreamsGroup streams -> notFound(groupId, version, "Group " + groupId + " is not a classic group.");
            case null -> notFound(groupId, version, "Group " + groupId + " not found.");
        };
    }

    /** Before version 6, a group that does not exist is described as dead, without an error. */
    private static DescribedGroup notFound(String groupId, short version, String message) {
        DescribedGroup response = new DescribedGroup().setGroupId(groupId).setGroupState(new Dead().stateName());
        return version < FIRST_VERSION_WITH_NOT_FOUND
                ? response
                : response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()).setErrorMessage(message);
    }

    /** Subscriptions and the protocol are known only while the group is stable. */
    private static DescribedGroup describe(ClassicGroup group) {
        boolean isStable = group.state() instanceof Stable;
        String protocol = group.protocol();
        List<DescribedGroupMember> members = group.members().all().stream()
                .map(member -> isStable
                        ? describe(member)
                                .setMemberMetadata(member.metadata(protocol).bytes())
                        : describe(member))
                .toList();
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setGroupState(group.stateName())
                .setProtocolType(group.protocolTypeName())
                .setProtocolData(isStable && protocol != null ? protocol : "")
                .setMembers(members);
    }

    private static DescribedGroupMember describe(ClassicGroupMember member) {
        return new DescribedGroupMember()
                .setMemberId(member.memberId())
                .setGroupInstanceId(member.groupInstanceId())
                .setClientId(member.clientId())
                .setClientHost(member.clientHost())
                .setMemberAssignment(member.assignment().bytes());
    }
}
