package io.millrace.simulation.client;

import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Keeps a member in the share group, so that its partitions are assigned, and follows their stored start offsets. */
final class ShareGroupClient {
    private static final int VERSION = 1;
    private static final long INTERVAL_NANOS = 400 * Timeline.MILLIS;

    private final Client client;
    private final CoordinatorLookup coordinator;
    private Map<Integer, Long> startOffsets = new HashMap<>();
    private int memberEpoch;

    ShareGroupClient(Client client) {
        this.client = client;
        coordinator = new CoordinatorLookup(client, CoordinatorType.GROUP, ShareWorkload.GROUP);
    }

    void start() {
        coordinator.refresh(this::heartbeat);
    }

    long startOffset(int partition) {
        return startOffsets.getOrDefault(partition, -1L);
    }

    /** Start offsets may have moved back. Responses to earlier requests are ignored. */
    void forgetOffsets() {
        startOffsets = new HashMap<>();
    }

    private void heartbeat() {
        if (coordinator.broker() < 0) {
            client.process().after(INTERVAL_NANOS, this::start);
            return;
        }
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(ShareWorkload.GROUP)
                .setMemberId(client.name())
                .setMemberEpoch(memberEpoch)
                .setSubscribedTopicNames(List.of(client.topic()));
        client.send(coordinator.broker(), ApiKeys.SHARE_GROUP_HEARTBEAT, VERSION, request, received -> {
            if (received instanceof ShareGroupHeartbeatResponseData response
                    && response.errorCode() == Errors.NONE.code()) {
                memberEpoch = response.memberEpoch();
                describeOffsets();
            } else {
                memberEpoch = 0;
                client.process().after(INTERVAL_NANOS, this::start);
            }
        });
    }

    private void describeOffsets() {
        Map<Integer, Long> offsets = startOffsets;
        var group = new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(ShareWorkload.GROUP)
                .setTopics(null);
        var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group));
        client.send(coordinator.broker(), ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, VERSION, request, received -> {
            if (received instanceof DescribeShareGroupOffsetsResponseData response) {
                response.groups().getFirst().topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .forEach(partition -> offsets.put(partition.partitionIndex(), partition.startOffset()));
            }
            client.process().after(INTERVAL_NANOS, this::heartbeat);
        });
    }
}
