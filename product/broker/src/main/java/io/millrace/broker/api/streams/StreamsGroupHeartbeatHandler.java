package io.millrace.broker.api.streams;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.streams.StreamsHeartbeat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * StreamsGroupHeartbeat, versions 0 and 1: joins, keeps up and leaves a streams group (KIP-1071). If the application
 * lacks internal topics, the broker creates them before it responds.
 */
public record StreamsGroupHeartbeatHandler(GroupCoordinator groups, InternalTopicCreation topics)
        implements ApiHandler<StreamsGroupHeartbeatRequestData> {
    @Override
    public Class<StreamsGroupHeartbeatRequestData> requestType() {
        return StreamsGroupHeartbeatRequestData.class;
    }

    @Override
    public CompletionStage<StreamsGroupHeartbeatResponseData> handle(
            RequestContext context, StreamsGroupHeartbeatRequestData request) {
        GroupClient client = new GroupClient(context.apiVersion(), context.clientId(), context.clientHost());
        return groups.streamsGroupHeartbeat(client, request)
                .thenCompose(heartbeat -> heartbeat.missingTopics().isEmpty()
                        ? CompletableFuture.completedFuture(heartbeat.response())
                        : createTopics(context, heartbeat));
    }

    /** The coordinator's thread is not for planning topics, so that the event loop does it. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> createTopics(
            RequestContext context, StreamsHeartbeat heartbeat) {
        return CompletableFuture.completedFuture(heartbeat.missingTopics())
                .thenComposeAsync(missing -> topics.create(context, missing), context.eventLoop())
                .thenApply(problem -> {
                    problem.ifPresent(text -> addDetail(heartbeat.response(), text));
                    return heartbeat.response();
                });
    }

    private static void addDetail(StreamsGroupHeartbeatResponseData response, String problem) {
        response.status().stream()
                .filter(status -> status.statusCode() == Status.MISSING_INTERNAL_TOPICS.code())
                .forEach(status -> status.setStatusDetail(status.statusDetail() + ". " + problem));
    }
}
