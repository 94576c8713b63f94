package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/**
 * ConsumerGroupHeartbeat, versions 0 and 1: joins, keeps up and leaves a group of the consumer protocol (KIP-848,
 * 1082).
 */
public record ConsumerGroupHeartbeatHandler(GroupCoordinator groups)
        implements ApiHandler<ConsumerGroupHeartbeatRequestData> {
    @Override
    public Class<ConsumerGroupHeartbeatRequestData> requestType() {
        return ConsumerGroupHeartbeatRequestData.class;
    }

    @Override
    public CompletionStage<ConsumerGroupHeartbeatResponseData> handle(
            RequestContext context, ConsumerGroupHeartbeatRequestData request) {
        return groups.consumerGroupHeartbeat(ClientInfo.of(context), request);
    }
}
