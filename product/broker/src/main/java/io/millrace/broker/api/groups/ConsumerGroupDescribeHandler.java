package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;

/** ConsumerGroupDescribe, versions 0 and 1: describes groups of the consumer protocol (KIP-848, 1099). */
public record ConsumerGroupDescribeHandler(GroupCoordinator groups)
        implements ApiHandler<ConsumerGroupDescribeRequestData> {
    @Override
    public Class<ConsumerGroupDescribeRequestData> requestType() {
        return ConsumerGroupDescribeRequestData.class;
    }

    @Override
    public CompletionStage<ConsumerGroupDescribeResponseData> handle(
            RequestContext context, ConsumerGroupDescribeRequestData request) {
        boolean includeOperations = request.includeAuthorizedOperations();
        return groups.describeConsumerGroups(request.groupIds()).thenApply(descriptions -> {
            descriptions.forEach(group -> group.setAuthorizedOperations(AuthorizedOperations.ifRequested(
                    AuthorizedOperations.GROUP, includeOperations && group.errorCode() == Errors.NONE.code())));
            return new ConsumerGroupDescribeResponseData().setGroups(descriptions);
        });
    }
}
