package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/** The topic that the members of a scenario's consumer group read. */
final class GroupTopic {
    private static final int PARTITIONS = 4;

    private GroupTopic() {}

    /** Returns the topic's name. The first call creates the topic. */
    static String name(Exchange e) throws IOException {
        boolean exists = e.hasId(e.name("t"));
        var topic = e.createTopic("t", PARTITIONS, Map.of());
        if (!exists) {
            awaitCoordinators(e, topic);
        }
        return topic;
    }

    /**
     * Waits until each partition of the offsets topic assigns the new topic's partitions. In Apache Kafka these
     * coordinators learn of a topic one by one, and later than the broker's metadata.
     */
    private static void awaitCoordinators(Exchange e, String topic) throws IOException {
        // The names differ only in the last digit, so their hash codes are consecutive and meet every partition.
        for (int partition = 0; partition < OracleComparisonIT.COORDINATORS; partition++) {
            var group = e.name("coordinator-" + partition);
            e.sendUntil(
                    CONSUMER_GROUP_HEARTBEAT,
                    member(group, 0)
                            .setRebalanceTimeoutMs(60_000)
                            .setSubscribedTopicNames(List.of(topic))
                            .setTopicPartitions(List.of()),
                    ConsumerGroupHeartbeatResponseData.class,
                    r -> r.assignment() != null
                            && !r.assignment().topicPartitions().isEmpty());
            e.sendUnrecorded(CONSUMER_GROUP_HEARTBEAT, member(group, -1));
        }
    }

    private static ConsumerGroupHeartbeatRequestData member(String group, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setMemberEpoch(epoch);
    }
}
