package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.RequestRejection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Checks a ConsumerGroupHeartbeat request as far as possible without the state of its group, and resolves its regular
 * expression on a background thread. So the thread of the shard need not search all topics.
 */
public record ConsumerHeartbeatValidation(GroupContextSource contextSource, Executor background) {
    private static final int FIRST_VERSION_WITH_CLIENT_MEMBER_ID = 1;
    private static final int JOIN = 0;
    private static final int LEAVE = -1;
    private static final int LEAVE_TEMPORARILY = -2;

    /** Returns INVALID_REQUEST or UNSUPPORTED_ASSIGNOR with a message, or null if the request is well-formed. */
    @Nullable
    RequestRejection validate(ConsumerGroupHeartbeatRequestData request, short version) {
        String error = validateFields(request, version);
        if (error != null) {
            return new RequestRejection(Errors.INVALID_REQUEST, error);
        }
        List<String> assignors = contextSource.config().get().assignors();
        String assignor = request.serverAssignor();
        return assignor == null || assignors.contains(assignor)
                ? null
                : new RequestRejection(
                        Errors.UNSUPPORTED_ASSIGNOR,
                        "ServerAssignor " + assignor + " is not supported. Supported assignors: "
                                + String.join(", ", assignors) + ".");
    }

    private static @Nullable String validateFields(ConsumerGroupHeartbeatRequestData request, short version) {
        int epoch = request.memberEpoch();
        if (request.groupId().isBlank()) {
            return "GroupId can't be empty.";
        }
        if (request.memberId().isBlank() && (version >= FIRST_VERSION_WITH_CLIENT_MEMBER_ID || epoch != JOIN)) {
            return "MemberId can't be empty.";
        }
        if (isBlank(request.instanceId())) {
            return "InstanceId can't be empty.";
        }
        if (isBlank(request.rackId())) {
            return "RackId can't be empty.";
        }
        return switch (epoch) {
            case JOIN -> validateJoin(request);
            case LEAVE_TEMPORARILY -> request.instanceId() == null ? "InstanceId can't be null." : null;
            default -> epoch < LEAVE ? "MemberEpoch is invalid." : null;
        };
    }

    private static @Nullable String validateJoin(ConsumerGroupHeartbeatRequestData request) {
        if (request.rebalanceTimeoutMs() == -1) {
            return "RebalanceTimeoutMs must be provided in first request.";
        }
        if (request.topicPartitions() == null || !request.topicPartitions().isEmpty()) {
            return "TopicPartitions must be empty when (re-)joining.";
        }
        return request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null
                ? "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
                : null;
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }

    /**
     * Resolves the regular expression of the request, if it has one, so that the shard finds the result in the cache.
     */
    CompletableFuture<Void> resolveRegex(ConsumerGroupHeartbeatRequestData request) {
        String regex = request.subscribedTopicRegex();
        return regex == null || regex.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                        () -> contextSource
                                .regexes()
                                .prepare(regex, contextSource.image().get()),
                        background);
    }
}
