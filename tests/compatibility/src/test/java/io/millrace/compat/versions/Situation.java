package io.millrace.compat.versions;

import static io.millrace.compat.versions.Fields.ABSENT;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The circumstances of a request. A situation that changes fields applies to the requests and versions that have these
 * fields.
 */
enum Situation {
    GOOD(Errors.NONE),
    /** The request goes to a broker that follows the partition and coordinates nothing. */
    AT_FOLLOWER(Errors.NOT_COORDINATOR),
    /** The request goes to a broker that has no replica of the partition. */
    AT_OTHER_BROKER(Errors.NOT_LEADER_OR_FOLLOWER),
    DENIED(Errors.TOPIC_AUTHORIZATION_FAILED),
    THROTTLED(Errors.THROTTLING_QUOTA_EXCEEDED),
    UNKNOWN_TOPIC(Errors.UNKNOWN_TOPIC_ID),
    UNKNOWN_PARTITION(Errors.UNKNOWN_TOPIC_OR_PARTITION),
    UNKNOWN_GROUP(Errors.GROUP_ID_NOT_FOUND),
    UNKNOWN_MEMBER(Errors.UNKNOWN_MEMBER_ID),
    UNKNOWN_TRANSACTION(Errors.INVALID_PRODUCER_ID_MAPPING),
    UNKNOWN_LEADER_EPOCH(Errors.UNKNOWN_LEADER_EPOCH),
    FENCED_LEADER_EPOCH(Errors.FENCED_LEADER_EPOCH),
    FENCED_PRODUCER(Errors.PRODUCER_FENCED),
    FENCED_MEMBER(Errors.FENCED_MEMBER_EPOCH),
    FENCED_STATIC_MEMBER(Errors.FENCED_INSTANCE_ID),
    /** A static member joins again without its member id. Only newer responses can tell it to skip the assignment. */
    STATIC_MEMBER_RESTARTS(Errors.NONE);

    private static final int FAR_AHEAD = 1_000;

    private final Errors typicalError;

    Situation(Errors typicalError) {
        this.typicalError = typicalError;
    }

    /** An error that at least one request gets, which shows that the test has brought the situation about. */
    Errors typicalError() {
        return typicalError;
    }

    /** Changes the fields before the groups and transactions of a request are created. */
    void beforePreparation(Fields fields) {
        if (this == FENCED_STATIC_MEMBER || this == STATIC_MEMBER_RESTARTS) {
            fields.set("group_instance_id", "instance");
        }
    }

    /** Returns the fields of the request itself. */
    Fields change(Fields valid) {
        var fields = valid.copy();
        return switch (this) {
            case GOOD, AT_FOLLOWER, AT_OTHER_BROKER, DENIED, THROTTLED -> fields;
            case UNKNOWN_TOPIC -> fields.set("topic", "unknown").set("topic_id", new Uuid(7, 7));
            case UNKNOWN_PARTITION -> fields.set("partition", 7);
            case UNKNOWN_GROUP -> fields.set("group_id", "unknown-" + valid.get("unique"));
            case UNKNOWN_MEMBER -> fields.set("member_id", new Uuid(7, 7).toString());
            case UNKNOWN_TRANSACTION -> fields.set("transactional_id", "unknown-" + valid.get("unique"));
            case UNKNOWN_LEADER_EPOCH -> fields.set("current_leader_epoch", FAR_AHEAD);
            case FENCED_LEADER_EPOCH -> fields.set("current_leader_epoch", 0);
            case FENCED_PRODUCER -> fields.set("producer_epoch", 0);
            case FENCED_MEMBER -> fields.set("generation_id member_epoch share_session_epoch", FAR_AHEAD);
            case FENCED_STATIC_MEMBER -> fields.set("member_id", "earlier");
            case STATIC_MEMBER_RESTARTS -> fields.set("JOIN_GROUP.member_id", ABSENT);
        };
    }

    /** Whether the situation lies in the sender or the receiver, and so applies to all requests. */
    boolean appliesToAll() {
        return compareTo(THROTTLED) <= 0;
    }

    String user() {
        return switch (this) {
            case DENIED -> ComparedCluster.USER_WITHOUT_ACLS;
            case THROTTLED -> ComparedCluster.THROTTLED_USER;
            default -> ComparedCluster.SUPER_USER;
        };
    }

    int brokerId() {
        return this == AT_FOLLOWER || this == AT_OTHER_BROKER ? ComparedCluster.FOLLOWER : ComparedCluster.LEADER;
    }
}
