package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.group.ClassicGroupInvariants;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.ReplyTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer with the classic protocol that sends random requests, one at a time. Sometimes it restarts and loses its
 * state.
 */
final class SimulatedClassicMember {
    private static final short[] JOIN_VERSIONS = {0, 3, 5, 9, 9, 9};

    private final GroupCoordinator coordinator;
    private final ClassicGroupInvariants invariants;
    private final ReplyTracker replies;
    private final Random random;
    private final String group;
    private final String clientId;
    private final @Nullable String instanceId;
    private String memberId = "";
    /** -1 while the member must join. */
    private int generation = -1;
    /** Set if this member is the leader. */
    private List<JoinGroupResponseMember> members = List.of();

    private boolean needsSync;
    private boolean hasPendingRequest;

    SimulatedClassicMember(
            GroupCoordinator coordinator,
            ClassicGroupInvariants invariants,
            ReplyTracker replies,
            Random random,
            String group,
            int number) {
        this.coordinator = coordinator;
        this.invariants = invariants;
        this.replies = replies;
        this.random = random;
        this.group = group;
        this.clientId = "c" + number;
        this.instanceId = number % 3 == 0 ? "i" + number : null;
    }

    /** Sends one request, unless another one is pending. */
    void act() {
        int choice = random.nextInt(100);
        if (choice < 3) {
            restart();
        } else if (hasPendingRequest) {
            return;
        } else if (generation < 0) {
            join();
        } else if (needsSync) {
            sync();
        } else if (choice < 50) {
            heartbeat();
        } else if (choice < 85) {
            commit();
        } else if (choice < 92) {
            join();
        } else {
            leave();
        }
    }

    /** Loses its state. It ignores the response to a pending request. */
    private void restart() {
        memberId = "";
        generation = -1;
        needsSync = false;
        hasPendingRequest = false;
    }

    private GroupClient client(int version) {
        return new GroupClient((short) version, clientId, "/10.0.0.1");
    }

    private void join() {
        short version = JOIN_VERSIONS[random.nextInt(JOIN_VERSIONS.length)];
        JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(
                new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[] {(byte) random.nextInt(3)}));
        if (random.nextBoolean()) {
            protocols.add(new JoinGroupRequestProtocol().setName("sticky").setMetadata(new byte[0]));
        }
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGroupInstanceId(version >= 5 ? instanceId : null)
                .setSessionTimeoutMs(6_000 + random.nextInt(4_000))
                .setRebalanceTimeoutMs(random.nextInt(10_000))
                .setProtocolType("consumer")
                .setProtocols(protocols);
        hasPendingRequest = true;
        String requestMemberId = memberId;
        replies.expect(coordinator.joinGroup(client(version), request), response -> {
            if (memberId.equals(requestMemberId) && hasPendingRequest) {
                onJoined(response);
            }
        });
    }

    private void onJoined(JoinGroupResponseData response) {
        hasPendingRequest = false;
        switch (Errors.forCode(response.errorCode())) {
            case NONE -> {
                memberId = response.memberId();
                generation = response.generationId();
                members = response.skipAssignment() ? List.of() : response.members();
                needsSync = true;
            }
            case MEMBER_ID_REQUIRED -> memberId = response.memberId();
            case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> restart();
            default -> generation = -1;
        }
    }

    private void sync() {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationId(generation)
                .setGroupInstanceId(memberId.startsWith("i") ? instanceId : null)
                .setAssignments(assignments());
        hasPendingRequest = true;
        int requestGeneration = generation;
        String requestMemberId = memberId;
        replies.expect(coordinator.syncGroup(client(5), request), response -> {
            if (response.errorCode() == Errors.NONE.code()) {
                String identity = instanceId == null ? requestMemberId : instanceId;
                invariants.onAssignment(group, requestGeneration, identity, requestMemberId, response.assignment());
            }
            if (memberId.equals(requestMemberId) && generation == requestGeneration && hasPendingRequest) {
                hasPendingRequest = false;
                needsSync = false;
                onError(Errors.forCode(response.errorCode()));
            }
        });
    }

    /** Assigns a different partition to each member. */
    private List<SyncGroupRequestAssignment> assignments() {
        int first = random.nextInt(100);
        return IntStream.range(0, members.size())
                .mapToObj(i -> new SyncGroupRequestAssignment()
                        .setMemberId(members.get(i).memberId())
                        .setAssignment(new byte[] {(byte) (first + i)}))
                .toList();
    }

    private void onError(Errors error) {
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) {
            restart();
        } else if (error == Errors.REBALANCE_IN_PROGRESS || error == Errors.ILLEGAL_GENERATION) {
            generation = -1;
        }
    }

    private void heartbeat() {
        HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationId(generation);
        replies.expect(
                coordinator.heartbeat(client(4), request), response -> onError(Errors.forCode(response.errorCode())));
    }

    private void commit() {
        int partition = random.nextInt(3);
        long offset = invariants.nextOffset(group, partition);
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        replies.expect(coordinator.commitOffsets(client(9), request), response -> {
            Errors error = Errors.forCode(
                    response.topics().getFirst().partitions().getFirst().errorCode());
            if (error == Errors.NONE) {
                invariants.onCommit(group, partition, offset);
            }
            onError(error);
        });
    }

    private void leave() {
        LeaveGroupRequestData request = new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(new ArrayList<>(List.of(new MemberIdentity().setMemberId(memberId))));
        replies.expect(coordinator.leaveGroup(client(5), request), response -> {});
        restart();
    }
}
