package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** SyncGroup, versions 0 to 5 (KIP-345, 559). The response is sent when the assignment is in the log. */
public record SyncGroupHandler(GroupCoordinator groups) implements ApiHandler<SyncGroupRequestData> {
    private static final short FIRST_VERSION_WITH_PROTOCOL = 5;

    @Override
    public Class<SyncGroupRequestData> requestType() {
        return SyncGroupRequestData.class;
    }

    @Override
    public CompletionStage<SyncGroupResponseData> handle(RequestContext context, SyncGroupRequestData request) {
        if (context.apiVersion() >= FIRST_VERSION_WITH_PROTOCOL
                && (request.protocolType() == null || request.protocolName() == null)) {
            return CompletableFuture.completedFuture(
                    new SyncGroupResponseData().setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code()));
        }
        return groups.syncGroup(ClientInfo.of(context), request);
    }
}
