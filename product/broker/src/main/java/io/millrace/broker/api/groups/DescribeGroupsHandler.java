package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** DescribeGroups, versions 0 to 6: describes groups of the classic protocol (KIP-345, 430, 1043). */
public record DescribeGroupsHandler(GroupCoordinator groups) implements ApiHandler<DescribeGroupsRequestData> {
    @Override
    public Class<DescribeGroupsRequestData> requestType() {
        return DescribeGroupsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeGroupsResponseData> handle(
            RequestContext context, DescribeGroupsRequestData request) {
        return groups.describeGroups(ClientInfo.of(context), request.groups()).thenApply(descriptions -> {
            descriptions.forEach(group -> addAuthorizedOperations(group, request.includeAuthorizedOperations()));
            return new DescribeGroupsResponseData().setGroups(descriptions);
        });
    }

    private static void addAuthorizedOperations(DescribedGroup group, boolean includeOperations) {
        group.setAuthorizedOperations(AuthorizedOperations.ifRequested(
                AuthorizedOperations.GROUP, includeOperations && group.errorCode() == Errors.NONE.code()));
    }
}
