package io.millrace.insight.lag;

import io.millrace.api.admin.GroupReset;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Changes the offsets of a group of any type, for the commands and the console. The methods block, and return the first error of the response
 * with a message for the user.
 */
public record OffsetWriter(Coordinator coordinator, String group, boolean isShare) {
    private static final short FIRST_VERSION = 0;
    /** Sends requests to the coordinator of the group, in the name of the user. */
    public interface Coordinator {
        <T extends ApiMessage> T send(short version, ApiMessage request, T response) throws IOException;

        /** Returns a client of the same user, once the group has a coordinator. */
        OperationClient operations();
    }

    public record Position(long offset, String metadata) {}

    /** Sets where the group continues. It must have no members. A share group ignores the metadata. */
    public ApiError set(Map<TopicPartition, Position> offsets) throws IOException {
        return isShare ? setStarts(offsets) : reset(offsets);
    }

    private ApiError reset(Map<TopicPartition, Position> offsets) throws IOException {
        List<GroupReset.Offset> all = new ArrayList<>();
        offsets.forEach(
                (id, at) -> all.add(new GroupReset.Offset(id.topic(), id.partition(), at.offset(), at.metadata())));
        var reset = new GroupReset(group, all);
        Optional<OperationReply> reply = coordinator.operations().exchange(GroupReset.TYPE.call(reset, false));
        return switch (reply.map(OperationReply::error).orElse(Errors.UNSUPPORTED_VERSION)) {
            case UNSUPPORTED_VERSION -> commit(reset);
            case BROKER_NOT_AVAILABLE -> new ApiError(Errors.COORDINATOR_NOT_AVAILABLE);
            default ->
                error(reply.orElseThrow().error().code(), reply.orElseThrow().errorMessage());
        };
    }

    /** For a coordinator without the operation, such as Apache Kafka. */
    private ApiError commit(GroupReset reset) throws IOException {
        var response = coordinator.send(GroupReset.COMMIT_VERSION, reset.toCommit(), new OffsetCommitResponseData());
        return first(
                ApiError.NONE,
                response.topics().stream()
                        .flatMap(each -> each.partitions().stream())
                        .map(each -> error(each.errorCode(), null)));
    }

    private ApiError setStarts(Map<TopicPartition, Position> offsets) throws IOException {
        Map<String, AlterShareGroupOffsetsRequestTopic> topics = new HashMap<>();
        offsets.forEach((id, at) -> topics.computeIfAbsent(
                        id.topic(), name -> new AlterShareGroupOffsetsRequestTopic().setTopicName(name))
                .partitions()
                .add(new AlterShareGroupOffsetsRequestPartition()
                        .setPartitionIndex(id.partition())
                        .setStartOffset(at.offset())));
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().addAll(topics.values());
        var response = coordinator.send(FIRST_VERSION, request, new AlterShareGroupOffsetsResponseData());
        return first(
                error(response.errorCode(), response.errorMessage()),
                response.responses().stream()
                        .flatMap(each -> each.partitions().stream())
                        .map(each -> error(each.errorCode(), each.errorMessage())));
    }

    /** Deletes the offsets in one topic. A consumer group can have members meanwhile, unless they subscribe to that topic. */
    public ApiError delete(String topic, Collection<TopicPartition> partitions) throws IOException {
        ApiError error = isShare ? deleteStarts(topic) : deleteCommitted(topic, partitions);
        return error.is(Errors.GROUP_SUBSCRIBED_TO_TOPIC)
                ? new ApiError(
                        error.error(),
                        "Members of group " + group + " still subscribe to topic " + topic + ". Stop them first")
                : error;
    }

    private ApiError deleteCommitted(String topic, Collection<TopicPartition> partitions) throws IOException {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(partitions.stream()
                                .map(id -> new OffsetDeleteRequestPartition().setPartitionIndex(id.partition()))
                                .toList()));
        var response = coordinator.send(FIRST_VERSION, request, new OffsetDeleteResponseData());
        return first(
                error(
                        response.errorCode(),
                        response.errorCode() == Errors.POLICY_VIOLATION.code()
                                ? "This cluster is a standby, and copies the offsets of the group " + group
                                        + ". Delete them on the primary."
                                : null),
                response.topics().stream()
                        .flatMap(each -> each.partitions().stream())
                        .map(each -> error(each.errorCode(), null)));
    }

    private ApiError deleteStarts(String topic) throws IOException {
        var request = new DeleteShareGroupOffsetsRequestData()
                .setGroupId(group)
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
        var response = coordinator.send(FIRST_VERSION, request, new DeleteShareGroupOffsetsResponseData());
        return first(
                error(response.errorCode(), response.errorMessage()),
                response.responses().stream().map(each -> error(each.errorCode(), each.errorMessage())));
    }

    private static ApiError first(ApiError ofGroup, Stream<ApiError> ofParts) {
        return Stream.concat(Stream.of(ofGroup), ofParts)
                .filter(ApiError::isFailure)
                .findFirst()
                .orElse(ApiError.NONE);
    }

    private ApiError error(short code, @Nullable String message) {
        return switch (Errors.forCode(code)) {
            case NON_EMPTY_GROUP, UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH ->
                new ApiError(
                        Errors.NON_EMPTY_GROUP, "Group " + group + " has active members. Stop its consumers first");
            default -> new ApiError(code, message);
        };
    }
}
