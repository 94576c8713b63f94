package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;

/** Heartbeat, versions 0 to 4: keeps a member of a classic group alive (KIP-345). */
public record HeartbeatHandler(GroupCoordinator groups) implements ApiHandler<HeartbeatRequestData> {
    @Override
    public Class<HeartbeatRequestData> requestType() {
        return HeartbeatRequestData.class;
    }

    @Override
    public CompletionStage<HeartbeatResponseData> handle(RequestContext context, HeartbeatRequestData request) {
        return groups.heartbeat(ClientInfo.of(context), request);
    }
}
