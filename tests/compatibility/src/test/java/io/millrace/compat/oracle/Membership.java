package io.millrace.compat.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The only member of a classic group. It joins and syncs with requests at their latest versions, whose responses are
 * not compared.
 */
record Membership(String group, String member, int generation) {
    /** Joins the group and syncs, which makes the group stable. */
    static Membership joinAndSync(Exchange e, String group) throws IOException {
        var member = join(e, group);
        member.sync(e);
        return member;
    }

    /** Sends the leader's assignment. */
    void sync(Exchange e) throws IOException {
        var answer = (SyncGroupResponseData) e.sendUnrecorded(SYNC_GROUP, withProtocol(assignRequest()));
        if (answer.errorCode() != 0) {
            throw new IOException("SyncGroup failed: " + Errors.forCode(answer.errorCode()));
        }
    }

    /** Sets the protocol type and name, which version 5 requires. */
    static SyncGroupRequestData withProtocol(SyncGroupRequestData request) {
        return request.setProtocolType("consumer").setProtocolName("range");
    }

    /** Joins the group as its only member and leader, without syncing. */
    static Membership join(Exchange e, String group) throws IOException {
        var first = (JoinGroupResponseData) e.sendUnrecorded(JOIN_GROUP, joinRequest(group, ""));
        if (first.errorCode() != Errors.MEMBER_ID_REQUIRED.code()) {
            throw new IOException("Expected MEMBER_ID_REQUIRED, got " + Errors.forCode(first.errorCode()));
        }
        var second = (JoinGroupResponseData) e.sendUnrecorded(JOIN_GROUP, joinRequest(group, first.memberId()));
        return new Membership(group, second.memberId(), second.generationId());
    }

    /**
     * Returns the request of a dynamic member with protocol type consumer. Its session does not expire in any scenario.
     */
    static JoinGroupRequestData joinRequest(String group, String member) {
        return new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000)
                .setMemberId(member)
                .setProtocolType("consumer")
                .setProtocols(protocols("range"));
    }

    static JoinGroupRequestProtocolCollection protocols(String... names) {
        var subscription = ConsumerProtocol.serializeSubscription(new Subscription(List.of("subscribed")));
        var metadata = new byte[subscription.remaining()];
        subscription.get(metadata);
        var all = new JoinGroupRequestProtocolCollection();
        for (var name : names) {
            all.add(new JoinGroupRequestProtocol().setName(name).setMetadata(metadata));
        }
        return all;
    }

    /** Returns the leader's request with an assignment that clients cannot decode. */
    SyncGroupRequestData assignRequest() {
        return assignRequest("assigned".getBytes(UTF_8));
    }

    SyncGroupRequestData assignRequest(byte[] assignment) {
        return syncRequest()
                .setAssignments(List.of(
                        new SyncGroupRequestAssignment().setMemberId(member).setAssignment(assignment)));
    }

    SyncGroupRequestData syncRequest() {
        return new SyncGroupRequestData().setGroupId(group).setMemberId(member).setGenerationId(generation);
    }
}
