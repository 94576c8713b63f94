package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/** ListGroups, versions 0 to 5: lists the groups that this broker coordinates (KIP-518, 848). */
public record ListGroupsHandler(GroupCoordinator groups) implements ApiHandler<ListGroupsRequestData> {
    @Override
    public Class<ListGroupsRequestData> requestType() {
        return ListGroupsRequestData.class;
    }

    @Override
    public CompletionStage<ListGroupsResponseData> handle(RequestContext context, ListGroupsRequestData request) {
        return groups.listGroups(ClientInfo.of(context), request);
    }
}
