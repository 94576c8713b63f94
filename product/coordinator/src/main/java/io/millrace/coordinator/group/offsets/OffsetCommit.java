package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.CommitOffsets;
import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.GroupHeartbeat;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupState.PreparingRebalance;
import io.millrace.coordinator.group.state.ClassicGroupState.Stable;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/** Serves OffsetCommit, versions 2 to 10. {@link OffsetRequestValidation} decides whether the client may commit. */
public record OffsetCommit(GroupConfig config, OffsetRequestValidation validation, Supplier<ClusterImage> image) {

    /** A group that does not exist is created when the offsets are replayed. */
    public CoordinatorResult<GroupShardCommand, GroupShardChange> commit(
            @Nullable Group group, CommitOffsets command, Timestamps now) {
        OffsetCommitRequestData request = command.request();
        Errors error =
                validation.validateCommit(group, request, command.client().apiVersion());
        if (error != Errors.NONE && !(error == Errors.UNKNOWN_MEMBER_ID && isCopiedByStandby(command))) {
            return GroupResults.reply(command.replyHandle(), OffsetCommitRequest.getErrorResponse(request, error));
        }
        PreparedCommit commit = prepare(request, now.wallMs());
        if (group instanceof ClassicGroup classic && renewsSession(classic, request.memberId())) {
            ClassicGroupUpdate update = new ClassicGroupUpdate(now, classic);
            GroupHeartbeat.renewSession(update, request.memberId());
            commit.offsets().forEach(update::append);
            update.reply(command.replyHandle(), commit.response());
            return update.result();
        }
        return GroupResults.atomic(GroupResults.logged(commit.offsets()), command.replyHandle(), commit.response());
    }

    /** A standby gives a group the primary's offsets also while the group has members, or it could skip records after a failover. */
    private boolean isCopiedByStandby(CommitOffsets command) {
        OffsetCommitRequestData request = command.request();
        return command.client().isBroker()
                && request.topics().stream()
                        .allMatch(topic -> ReadOnly.copiesOffsets(image.get(), request.groupId(), topic.name()));
    }

    /** Whether the commit counts as a heartbeat of a classic member. */
    private static boolean renewsSession(ClassicGroup group, String memberId) {
        return (group.state() instanceof Stable || group.state() instanceof PreparingRebalance)
                && group.members().has(memberId);
    }

    /** The records of the accepted offsets, and the response with an error code for each partition. */
    record PreparedCommit(List<GroupRecord.CommittedOffset> offsets, OffsetCommitResponseData response) {}

    /** Rejects only offsets whose metadata is too large. */
    PreparedCommit prepare(OffsetCommitRequestData request, long nowMs) {
        PreparedCommit commit = new PreparedCommit(new ArrayList<>(), new OffsetCommitResponseData());
        for (OffsetCommitRequestTopic topic : request.topics()) {
            OffsetCommitResponseTopic response =
                    new OffsetCommitResponseTopic().setTopicId(topic.topicId()).setName(topic.name());
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                String metadata = Objects.requireNonNullElse(partition.committedMetadata(), "");
                boolean isAccepted = metadata.length() <= config.offsetMetadataMaxBytes();
                if (isAccepted) {
                    commit.offsets().add(offset(request, topic, partition, metadata, nowMs));
                }
                response.partitions()
                        .add(new OffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode((isAccepted ? Errors.NONE : Errors.OFFSET_METADATA_TOO_LARGE).code()));
            }
            commit.response().topics().add(response);
        }
        return commit;
    }

    private static GroupRecord.CommittedOffset offset(
            OffsetCommitRequestData request,
            OffsetCommitRequestTopic topic,
            OffsetCommitRequestPartition partition,
            String metadata,
            long nowMs) {
        return new GroupRecord.CommittedOffset(
                new OffsetCommitKey(request.groupId(), topic.name(), partition.partitionIndex()),
                new OffsetCommitValue(
                        partition.committedOffset(),
                        partition.committedLeaderEpoch(),
                        metadata,
                        nowMs,
                        expireTimestampMs(request, nowMs),
                        topic.topicId()));
    }

    /** Requests up to version 4 can set the retention time of their offsets. */
    private static long expireTimestampMs(OffsetCommitRequestData request, long nowMs) {
        return request.retentionTimeMs() == OffsetCommitRequest.DEFAULT_RETENTION_TIME
                ? OffsetCommitValue.NONE
                : nowMs + request.retentionTimeMs();
    }
}
