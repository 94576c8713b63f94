package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;

/**
 * JoinGroup, versions 0 to 9 (KIP-62, 345, 394, 559, 800, 814). The response is sent when the rebalance has gathered
 * all members.
 */
public record JoinGroupHandler(GroupCoordinator groups) implements ApiHandler<JoinGroupRequestData> {
    private static final int REBALANCE_TIMEOUT_MISSING = -1;
    private static final short FIRST_VERSION_WITH_NULLABLE_PROTOCOL = 7;

    @Override
    public Class<JoinGroupRequestData> requestType() {
        return JoinGroupRequestData.class;
    }

    @Override
    public CompletionStage<JoinGroupResponseData> handle(RequestContext context, JoinGroupRequestData request) {
        // Version 0 has no rebalance timeout.
        if (request.rebalanceTimeoutMs() == REBALANCE_TIMEOUT_MISSING) {
            request.setRebalanceTimeoutMs(request.sessionTimeoutMs());
        }
        return groups.joinGroup(ClientInfo.of(context), request)
                .thenApply(response -> withoutNullProtocol(context.apiVersion(), response));
    }

    private static JoinGroupResponseData withoutNullProtocol(short version, JoinGroupResponseData response) {
        if (version < FIRST_VERSION_WITH_NULLABLE_PROTOCOL && response.protocolName() == null) {
            response.setProtocolName("");
        }
        return response;
    }
}
