package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.OffsetValidation;
import io.millrace.coordinator.group.consumer.OffsetValidation.Requester;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupState.CompletingRebalance;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.streams.StreamsGroupState;
import io.millrace.coordinator.group.streams.StreamsOffsetValidation;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the member that an OffsetCommit, TxnOffsetCommit or OffsetFetch request names: it must belong to the group and
 * know the current generation or member epoch. Each group type has its own rules. Each method returns NONE if the
 * request is valid.
 */
public record OffsetRequestValidation(GroupContextSource contextSource) {
    private static final int FIRST_COMMIT_WITH_MEMBER_EPOCH = 9;
    private static final int FIRST_TXN_COMMIT_WITH_MEMBER_EPOCH = 6;

    /**
     * Checks an OffsetCommit request. A client that does not use group management sends generation -1 and no member ID.
     * It may commit offsets as long as the group has no members.
     */
    Errors validateCommit(@Nullable Group group, OffsetCommitRequestData request, short version) {
        return switch (group) {
            case ClassicGroup classic -> validateCommit(classic, request);
            case ConsumerGroup consumer -> validateCommit(consumer.state(), request, version);
            case ShareGroup share -> Errors.GROUP_ID_NOT_FOUND;
            case StreamsGroup streams ->
                version < FIRST_COMMIT_WITH_MEMBER_EPOCH
                                && streams.state().members().containsKey(request.memberId())
                        ? Errors.UNSUPPORTED_VERSION
                        : validateCommit(streams.state(), request);
            case null -> validateWithoutGroup(request, version >= FIRST_COMMIT_WITH_MEMBER_EPOCH);
        };
    }

    private static Errors validateWithoutGroup(OffsetCommitRequestData request, boolean hasMemberEpoch) {
        if (request.generationIdOrMemberEpoch() < 0) {
            return Errors.NONE;
        }
        return hasMemberEpoch ? Errors.GROUP_ID_NOT_FOUND : Errors.ILLEGAL_GENERATION;
    }

    private static Errors validateCommit(ClassicGroup group, OffsetCommitRequestData request) {
        if (request.generationIdOrMemberEpoch() < 0 && group.isEmpty()) {
            return Errors.NONE;
        }
        if (!namesMember(request)) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        Errors error = validateMember(group, request);
        // Without an assignment in this generation, the member can only have consumed records for the previous one.
        return error == Errors.NONE && group.state() instanceof CompletingRebalance
                ? Errors.REBALANCE_IN_PROGRESS
                : error;
    }

    private static boolean namesMember(OffsetCommitRequestData request) {
        return request.generationIdOrMemberEpoch() >= 0
                || !request.memberId().isEmpty()
                || request.groupInstanceId() != null;
    }

    private static Errors validateMember(ClassicGroup group, OffsetCommitRequestData request) {
        Errors error = group.validateMember(request.memberId(), request.groupInstanceId());
        return error == Errors.NONE && request.generationIdOrMemberEpoch() != group.generation()
                ? Errors.ILLEGAL_GENERATION
                : error;
    }

    private Errors validateCommit(ConsumerGroupState group, OffsetCommitRequestData request, short version) {
        ConsumerMember member = group.members().get(request.memberId());
        if (version < FIRST_COMMIT_WITH_MEMBER_EPOCH && member != null && !member.isClassic()) {
            return Errors.UNSUPPORTED_VERSION;
        }
        return validateCommit(group, request);
    }

    private Errors validateCommit(ConsumerGroupState group, OffsetCommitRequestData request) {
        Requester requester =
                new Requester(request.memberId(), request.groupInstanceId(), request.generationIdOrMemberEpoch());
        return OffsetValidation.validateCommit(group, requester, partitions(request), contextSource.current());
    }

    private static Errors validateCommit(StreamsGroupState group, OffsetCommitRequestData request) {
        return StreamsOffsetValidation.validateCommit(
                group, request.memberId(), request.generationIdOrMemberEpoch(), partitions(request));
    }

    private static List<TopicPartition> partitions(OffsetCommitRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                .toList();
    }

    /**
     * Checks a TxnOffsetCommit request. It need not name a member, because clients can do so only since version 3
     * (KIP-447).
     */
    Errors validateTxnCommit(@Nullable Group group, OffsetCommitRequestData request, short version) {
        boolean hasMemberEpoch = version >= FIRST_TXN_COMMIT_WITH_MEMBER_EPOCH;
        if (group == null) {
            return validateWithoutGroup(request, hasMemberEpoch);
        }
        if (!namesMember(request)) {
            return Errors.NONE;
        }
        return switch (group) {
            case ClassicGroup classic ->
                request.generationIdOrMemberEpoch() < 0 && classic.isEmpty()
                        ? Errors.NONE
                        : validateMember(classic, request);
            case ShareGroup share -> Errors.GROUP_ID_NOT_FOUND;
            case StreamsGroup streams -> validateCommit(streams.state(), request);
            case ConsumerGroup consumer -> {
                Errors error = validateCommit(consumer.state(), request);
                // Older clients know generations, but not member epochs.
                yield error == Errors.STALE_MEMBER_EPOCH && !hasMemberEpoch ? Errors.ILLEGAL_GENERATION : error;
            }
        };
    }

    /** Checks an OffsetFetch request. Classic groups accept all of them. */
    Errors validateFetch(@Nullable Group group, OffsetFetchRequestGroup request) {
        return switch (group) {
            case ClassicGroup classic -> Errors.NONE;
            case ShareGroup share -> Errors.GROUP_ID_NOT_FOUND;
            case StreamsGroup streams ->
                StreamsOffsetValidation.validateFetch(
                        streams.state(), Objects.requireNonNullElse(request.memberId(), ""), request.memberEpoch());
            case ConsumerGroup consumer -> {
                String memberId = Objects.requireNonNullElse(request.memberId(), "");
                yield OffsetValidation.validateFetch(
                        consumer.state(), new Requester(memberId, null, request.memberEpoch()));
            }
            case null -> Errors.NONE;
        };
    }
}
