package io.millrace.compat.access;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;

/** Requests for share groups that do not exist, so that no answer depends on the order of the users. */
final class ShareProbes {
    private static final List<String> GROUPS = List.of("a-share", "b-share");
    private static final String MEMBER = "AAAAAAAAAAAAAAAAAAAABQ";
    private static final int UNKNOWN_EPOCH = 7;

    private ShareProbes() {}

    static List<Probe> all() {
        return Stream.concat(
                        GROUPS.stream().flatMap(ShareProbes::ofGroup),
                        Stream.of(
                                Probe.of(
                                        SHARE_GROUP_DESCRIBE,
                                        (_, _) -> new ShareGroupDescribeRequestData().setGroupIds(GROUPS)),
                                Probe.of(
                                        DESCRIBE_SHARE_GROUP_OFFSETS,
                                        (_, _) -> new DescribeShareGroupOffsetsRequestData()
                                                .setGroups(GROUPS.stream()
                                                        .map(ShareProbes::described)
                                                        .toList()))))
                .toList();
    }

    private static Stream<Probe> ofGroup(String group) {
        return Stream.of(
                Probe.of(
                        SHARE_GROUP_HEARTBEAT,
                        group,
                        (_, _) -> new ShareGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(MEMBER)
                                .setMemberEpoch(UNKNOWN_EPOCH)),
                Probe.of(
                        SHARE_FETCH,
                        group,
                        (_, _) -> new ShareFetchRequestData()
                                .setGroupId(group)
                                .setMemberId(MEMBER)
                                .setShareSessionEpoch(UNKNOWN_EPOCH)),
                Probe.of(
                        SHARE_ACKNOWLEDGE,
                        group,
                        (_, _) -> new ShareAcknowledgeRequestData()
                                .setGroupId(group)
                                .setMemberId(MEMBER)
                                .setShareSessionEpoch(UNKNOWN_EPOCH)),
                Probe.of(
                        ALTER_SHARE_GROUP_OFFSETS,
                        group,
                        (_, _) -> new AlterShareGroupOffsetsRequestData().setGroupId(group)),
                Probe.of(
                        DELETE_SHARE_GROUP_OFFSETS,
                        group,
                        (_, _) -> new DeleteShareGroupOffsetsRequestData().setGroupId(group)));
    }

    private static DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup described(String group) {
        return new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(Stream.of("a-1", "b-1")
                        .map(topic -> new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(List.of(0)))
                        .toList());
    }
}
