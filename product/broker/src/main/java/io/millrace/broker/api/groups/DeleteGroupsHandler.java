package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;

/** DeleteGroups, versions 0 to 3 (KIP-229). A group that the request names more than once has one result. */
public record DeleteGroupsHandler(GroupCoordinator groups) implements ApiHandler<DeleteGroupsRequestData> {
    @Override
    public Class<DeleteGroupsRequestData> requestType() {
        return DeleteGroupsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteGroupsResponseData> handle(RequestContext context, DeleteGroupsRequestData request) {
        List<String> ids = request.groupsNames().stream().distinct().toList();
        return groups.deleteGroups(ClientInfo.of(context), ids).thenApply(DeleteGroupsHandler::response);
    }

    private static DeleteGroupsResponseData response(List<DeletableGroupResult> results) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData();
        results.forEach(response.results()::add);
        return response;
    }
}
