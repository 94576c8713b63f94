package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;

/** ShareGroupDescribe, version 1: describes share groups and their members (KIP-932). */
public record ShareGroupDescribeHandler(GroupCoordinator groups) implements ApiHandler<ShareGroupDescribeRequestData> {
    @Override
    public Class<ShareGroupDescribeRequestData> requestType() {
        return ShareGroupDescribeRequestData.class;
    }

    @Override
    public CompletionStage<ShareGroupDescribeResponseData> handle(
            RequestContext context, ShareGroupDescribeRequestData request) {
        boolean includeOperations = request.includeAuthorizedOperations();
        return groups.describeShareGroups(request.groupIds()).thenApply(descriptions -> {
            descriptions.forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.ifRequested(
                    AuthorizedOperations.GROUP, includeOperations && group.errorCode() == Errors.NONE.code())));
            return new ShareGroupDescribeResponseData().setGroups(descriptions);
        });
    }
}
