package io.millrace.broker.api.streams;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * StreamsGroupDescribe, versions 0 and 1: describes streams groups, their topology and members (KIP-1071). Topology
 * descriptions (KIP-1331) need a plug-in in Kafka, and are reported as not stored.
 */
public record StreamsGroupDescribeHandler(GroupCoordinator groups)
        implements ApiHandler<StreamsGroupDescribeRequestData> {
    private static final byte NOT_REQUESTED = 0;
    private static final byte NOT_STORED = 1;

    @Override
    public Class<StreamsGroupDescribeRequestData> requestType() {
        return StreamsGroupDescribeRequestData.class;
    }

    @Override
    public CompletionStage<StreamsGroupDescribeResponseData> handle(
            RequestContext context, StreamsGroupDescribeRequestData request) {
        boolean includeOperations = request.includeAuthorizedOperations();
        byte description = request.includeTopologyDescription() ? NOT_STORED : NOT_REQUESTED;
        return groups.describeStreamsGroups(request.groupIds()).thenApply(descriptions -> {
            descriptions.forEach(group -> {
                boolean isFound = group.errorCode() == Errors.NONE.code();
                group.setAuthorizedOperations(
                        AuthorizedOperations.ifRequested(AuthorizedOperations.GROUP, includeOperations && isFound));
                if (context.apiVersion() > 0 && isFound) {
                    group.setTopologyDescriptionStatus(description);
                }
            });
            return new StreamsGroupDescribeResponseData().setGroups(descriptions);
        });
    }
}
