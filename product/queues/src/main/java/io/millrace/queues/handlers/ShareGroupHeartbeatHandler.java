package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** ShareGroupHeartbeat, version 1: joins, keeps up and leaves a share group (KIP-932). */
public record ShareGroupHeartbeatHandler(GroupCoordinator groups)
        implements ApiHandler<ShareGroupHeartbeatRequestData> {
    @Override
    public Class<ShareGroupHeartbeatRequestData> requestType() {
        return ShareGroupHeartbeatRequestData.class;
    }

    @Override
    public CompletionStage<ShareGroupHeartbeatResponseData> handle(
            RequestContext context, ShareGroupHeartbeatRequestData request) {
        GroupClient client = new GroupClient(context.apiVersion(), context.clientId(), context.clientHost());
        return groups.shareGroupHeartbeat(client, request);
    }
}
