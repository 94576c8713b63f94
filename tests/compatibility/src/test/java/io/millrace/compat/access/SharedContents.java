package io.millrace.compat.access;

import static org.awaitility.Awaitility.await;

import io.millrace.compat.RawConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Groups and transactional ids that the super user creates before the others ask for them. */
final class SharedContents {
    private SharedContents() {}

    static void create(AccessBroker broker) throws IOException {
        try (var admin = broker.connect(AccessUsers.SUPER_USER)) {
            for (byte type : new byte[] {0, 1}) {
                until(
                        admin,
                        ApiKeys.FIND_COORDINATOR,
                        new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of("a")),
                        answer -> ((FindCoordinatorResponseData) answer)
                                        .coordinators()
                                        .getFirst()
                                        .errorCode()
                                == 0);
            }
            for (var owner : List.of("a-", "b-")) {
                until(
                        admin,
                        ApiKeys.OFFSET_COMMIT,
                        commit(owner + "g", broker.id(owner + "1")),
                        answer -> ((OffsetCommitResponseData) answer)
                                .topics().stream()
                                        .flatMap(topic -> topic.partitions().stream())
                                        .allMatch(partition -> partition.errorCode() == 0));
                until(admin, ApiKeys.CONSUMER_GROUP_HEARTBEAT, member(owner + "c", owner + "1"), answer -> {
                    var assignment = ((ConsumerGroupHeartbeatResponseData) answer).assignment();
                    return assignment != null && !assignment.topicPartitions().isEmpty();
                });
                until(
                        admin,
                        ApiKeys.INIT_PRODUCER_ID,
                        new InitProducerIdRequestData()
                                .setTransactionalId(owner + "tx")
                                .setTransactionTimeoutMs(60_000),
                        answer -> ((InitProducerIdResponseData) answer).errorCode() == 0);
            }
        }
    }

    static void until(RawConnection connection, ApiKeys key, ApiMessage request, Predicate<ApiMessage> isDone) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> isDone.test(connection.send(key, key.latestVersion(false), request)));
    }

    private static ApiMessage commit(String group, Uuid topic) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setTopicId(topic)
                        .setPartitions(List.of(
                                new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(1)))));
    }

    /** The topics that a member gets who subscribes to a regular expression. */
    static List<Uuid> assignedTopics(RawConnection connection, String group, String regex) {
        var topics = new ArrayList<Uuid>();
        var request = member(group, "").setSubscribedTopicNames(null).setSubscribedTopicRegex(regex);
        until(connection, ApiKeys.CONSUMER_GROUP_HEARTBEAT, request, answer -> {
            var assignment = ((ConsumerGroupHeartbeatResponseData) answer).assignment();
            if (assignment != null) {
                assignment.topicPartitions().forEach(topic -> topics.add(topic.topicId()));
            }
            return !topics.isEmpty();
        });
        return topics;
    }

    /** Joins at first and, with the same request, stays. */
    private static ConsumerGroupHeartbeatRequestData member(String group, String topic) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
    }
}
