package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** ShareGroupHeartbeat, version 1: joins, keeps up and leaves a share group (KIP-932). */
public record ShareGroupHeartbeatHandler(GroupCoordinator groups, Supplier<ClusterImage> image)
        implements ApiHandler<ShareGroupHeartbeatRequestData> {
    @Override
    public Class<ShareGroupHeartbeatRequestData> requestType() {
        return ShareGroupHeartbeatRequestData.class;
    }

    @Override
    public CompletionStage<ShareGroupHeartbeatResponseData> handle(
            RequestContext context, ShareGroupHeartbeatRequestData request) {
        GroupClient client = new GroupClient(context.apiVersion(), context.clientId(), context.clientHost());
        return refusalOfStandby(request)
                .map(reason -> CompletableFuture.completedFuture(new ShareGroupHeartbeatResponseData()
                        .setErrorCode(Errors.POLICY_VIOLATION.code())
                        .setErrorMessage(reason)))
                .orElseGet(() -> groups.shareGroupHeartbeat(client, request));
    }

    /** A member that can take no jobs would leave a group behind. A request has topics only if the member joins or changes them. */
    private Optional<String> refusalOfStandby(ShareGroupHeartbeatRequestData request) {
        return Stream.ofNullable(request.subscribedTopicNames())
                .filter(_ -> request.memberEpoch() >= 0)
                .flatMap(List::stream)
                .flatMap(topic -> ReadOnly.group(image.get(), request.groupId(), topic).stream())
                .findFirst();
    }
}
