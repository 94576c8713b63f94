package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Lets members join consumer groups (KIP-848) one by one, and sends their heartbeats until each owns one partition. */
final class GroupLoad {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(200);

    private GroupLoad() {}

    static void run(MeasuredCluster broker, int groups, int membersPerGroup) throws Exception {
        String topic = broker.createTopic(membersPerGroup, false).name();
        List<ConsumerGroupHeartbeatRequestData> members = IntStream.range(0, groups * membersPerGroup)
                .mapToObj(i -> new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("group-" + i / membersPerGroup)
                        .setMemberId(Uuid.randomUuid().toString())
                        .setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of(topic))
                        .setTopicPartitions(List.of()))
                .toList();
        try (var connection = broker.connect()) {
            var find = new FindCoordinatorRequestData().setKey("group-0");
            broker.processes()
                    .await(
                            "the group coordinator",
                            () -> connection
                                            .call(find, 3, new FindCoordinatorResponseData())
                                            .errorCode()
                                    == 0);
            broker.processes().await("stable groups", () -> {
                boolean stable = true;
                for (ConsumerGroupHeartbeatRequestData member : members) {
                    heartbeat(connection, member);
                    stable &= member.topicPartitions().stream()
                                    .mapToInt(owned -> owned.partitions().size())
                                    .sum()
                            == 1;
                }
                Thread.sleep(stable ? Duration.ZERO : HEARTBEAT_INTERVAL);
                return stable;
            });
        }
    }

    /** The request is the member's state. */
    private static void heartbeat(WireConnection connection, ConsumerGroupHeartbeatRequestData member)
            throws IOException {
        var response = connection.call(member, 1, new ConsumerGroupHeartbeatResponseData());
        if (Errors.forCode(response.errorCode()).exception() instanceof RetriableException) {
            return;
        }
        WireConnection.requireSuccess(response.errorCode());
        member.setMemberEpoch(response.memberEpoch());
        if (response.assignment() != null) {
            member.setTopicPartitions(response.assignment().topicPartitions().stream()
                    .map(each -> new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                            .setTopicId(each.topicId())
                            .setPartitions(each.partitions()))
                    .toList());
        }
    }
}
