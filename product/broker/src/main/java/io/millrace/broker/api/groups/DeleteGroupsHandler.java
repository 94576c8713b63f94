package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** DeleteGroups, versions 0 to 3 (KIP-229). A group that the request names more than once has one result. */
public record DeleteGroupsHandler(MetadataLog metadata, GroupCoordinator groups)
        implements ApiHandler<DeleteGroupsRequestData> {
    @Override
    public Class<DeleteGroupsRequestData> requestType() {
        return DeleteGroupsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteGroupsResponseData> handle(RequestContext context, DeleteGroupsRequestData request) {
        var response = new DeleteGroupsResponseData();
        List<String> ids = new ArrayList<>();
        for (String id : new LinkedHashSet<>(request.groupsNames())) {
            ReadOnly.groupDeletion(metadata.image(), id)
                    .filter(_ -> !context.access().isBroker())
                    .ifPresentOrElse(
                            reason -> response.results()
                                    .add(new DeletableGroupResult()
                                            .setGroupId(id)
                                            .setErrorCode(Errors.POLICY_VIOLATION.code())
                                            .setErrorMessage(reason)),
                            () -> ids.add(id));
        }
        return groups.deleteGroups(ClientInfo.of(context), ids).thenApply(results -> {
            results.forEach(response.results()::add);
            return response;
        });
    }
}
