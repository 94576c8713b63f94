package io.millrace.compat.versions;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.compat.RawConnection;
import io.millrace.compat.oracle.MessageJson;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Creates the group, transaction, topic or token that a request needs, and puts its ids into the fields. */
final class Preparation {
    private final RawConnection leader;
    private final Fields fields;

    /** @param leader a connection of the super user */
    Preparation(RawConnection leader, Fields fields) {
        this.leader = leader;
        this.fields = fields;
    }

    void prepare(ApiKeys key, short version) throws IOException {
        switch (key) {
            case JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP, DESCRIBE_GROUPS, OFFSET_COMMIT -> classicMember();
            case OFFSET_FETCH, OFFSET_DELETE, DELETE_GROUPS -> send(ApiKeys.OFFSET_COMMIT);
            case CONSUMER_GROUP_HEARTBEAT, CONSUMER_GROUP_DESCRIBE -> member(ApiKeys.CONSUMER_GROUP_HEARTBEAT);
            case STREAMS_GROUP_HEARTBEAT, STREAMS_GROUP_DESCRIBE, STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE ->
                member(ApiKeys.STREAMS_GROUP_HEARTBEAT);
            case SHARE_GROUP_HEARTBEAT, SHARE_GROUP_DESCRIBE, SHARE_FETCH, SHARE_ACKNOWLEDGE -> shareMember();
            case DESCRIBE_SHARE_GROUP_OFFSETS, ALTER_SHARE_GROUP_OFFSETS, DELETE_SHARE_GROUP_OFFSETS -> {
                shareMember();
                fields.set("member_epoch", -1);
                send(ApiKeys.SHARE_GROUP_HEARTBEAT);
            }
            case INIT_PRODUCER_ID, ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, DESCRIBE_TRANSACTIONS -> producer();
            case END_TXN -> transaction();
            case TXN_OFFSET_COMMIT -> {
                if (version >= 3) {
                    classicMember();
                }
                transaction();
            }
            case WRITE_TXN_MARKERS -> {
                producer();
                fields.set("transaction_result", false);
            }
            case DELETE_TOPICS, CREATE_PARTITIONS -> {
                fields.alias("topic", "unique");
                send(ApiKeys.CREATE_TOPICS);
            }
            default -> {}
        }
    }

    /** Sends the requests that have to come first on the connection itself, whatever their outcome. */
    static void prepareConnection(RawConnection connection, ApiKeys key, Fields fields) throws IOException {
        if (key == ApiKeys.SHARE_ACKNOWLEDGE) {
            sendOnce(connection, ApiKeys.SHARE_FETCH, fields);
            fields.set("share_session_epoch", 1);
        } else if (key == ApiKeys.PUSH_TELEMETRY) {
            var subscription = sendOnce(connection, ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, fields);
            fields.set("subscription_id", subscription.path("subscriptionId").asInt())
                    .set(
                            "client_instance_id",
                            Uuid.fromString(
                                    subscription.path("clientInstanceId").asText()));
        }
    }

    private void classicMember() {
        send(ApiKeys.JOIN_GROUP, response -> {
            fields.set("member_id", response.path("memberId").asText())
                    .set("generation_id", response.path("generationId").asInt());
            return true;
        });
        send(ApiKeys.SYNC_GROUP);
    }

    private void member(ApiKeys heartbeat) {
        fields.set("member_id", Uuid.randomUuid().toString());
        fields.set("member_epoch", send(heartbeat).path("memberEpoch").asInt());
    }

    /** The member gets its partition when the share coordinator has stored the partition's state. */
    private void shareMember() {
        fields.set("member_id", Uuid.randomUuid().toString());
        send(ApiKeys.SHARE_GROUP_HEARTBEAT, response -> {
            fields.set("member_epoch", response.path("memberEpoch").asInt());
            return !response.at("/assignment/topicPartitions").isEmpty();
        });
    }

    /** The producer has epoch 2, so that epoch 0 is not that of a repeated request. */
    private void producer() {
        send(ApiKeys.INIT_PRODUCER_ID);
        send(ApiKeys.INIT_PRODUCER_ID);
        var last = send(ApiKeys.INIT_PRODUCER_ID);
        fields.set("producer_id", last.path("producerId").asLong())
                .set("producer_epoch", last.path("producerEpoch").asInt());
    }

    private void transaction() {
        producer();
        send(ApiKeys.ADD_OFFSETS_TO_TXN);
    }

    private JsonNode send(ApiKeys key) {
        return send(key, _ -> true);
    }

    /** Repeats a request until it has no error and the response meets the condition, which sees every response. */
    private JsonNode send(ApiKeys key, Predicate<JsonNode> condition) {
        return await(key + " for " + fields.get("unique"))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(
                        () -> sendOnce(leader, key, fields),
                        response ->
                                condition.test(response) && Outcome.of(response).has(Errors.NONE));
    }

    static JsonNode sendOnce(RawConnection connection, ApiKeys key, Fields fields) throws IOException {
        short version = key.latestVersion(false);
        return MessageJson.of(connection.send(key, version, fields.request(key, version)), version);
    }
}
