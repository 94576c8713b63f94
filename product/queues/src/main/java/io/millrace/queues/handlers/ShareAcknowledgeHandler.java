package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CurrentLeaders;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.ShareSession;
import io.millrace.queues.share.ShareSessions;
import io.millrace.queues.share.ShareSessions.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * ShareAcknowledge, versions 1 and 2: accepts, releases, rejects or renews records (KIP-932, KIP-1222). The response is
 * sent when the result is stored. Session epoch -1 ends the member's session.
 */
public record ShareAcknowledgeHandler(ShareRequests shares) implements ApiHandler<ShareAcknowledgeRequestData> {
    @Override
    public Class<ShareAcknowledgeRequestData> requestType() {
        return ShareAcknowledgeRequestData.class;
    }

    @Override
    public CompletionStage<ShareAcknowledgeResponseData> handle(
            RequestContext context, ShareAcknowledgeRequestData request) {
        if (request.groupId() == null || request.memberId() == null) {
            throw new InvalidRequestException("The request has no group ID or no member ID.");
        }
        Member member = new Member(request.groupId(), request.memberId());
        int epoch = request.shareSessionEpoch();
        ShareSessions.Result session = ShareSessions.isInitial(epoch)
                ? new ShareSessions.Result(Errors.INVALID_SHARE_SESSION_EPOCH, null)
                : shares.sessions().next(member, epoch, context);
        ShareSession found = session.session();
        if (found == null) {
            return CompletableFuture.completedFuture(new ShareAcknowledgeResponseData()
                    .setErrorCode(session.error().code())
                    .setErrorMessage(session.error().message()));
        }
        // Applying them may read the configuration and waits for the lock of a partition, which others may hold while
        // they read from disk.
        return CompletableFuture.supplyAsync(() -> acknowledgements(request), context.blocking())
                .thenCompose(
                        acknowledgements -> shares.acknowledge(context.access(), request.memberId(), acknowledgements))
                .thenApply(results -> {
                    if (ShareSessions.isFinal(epoch)) {
                        context.blocking().execute(() -> shares.sessions().close(member, found));
                    }
                    return response(context, request.groupId(), results);
                });
    }

    private static Map<SharePartitionKey, List<Acknowledgement>> acknowledgements(ShareAcknowledgeRequestData request) {
        Map<SharePartitionKey, List<Acknowledgement>> all = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> all.put(
                                new SharePartitionKey(request.groupId(), topic.topicId(), partition.partitionIndex()),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new Acknowledgement(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())));
        return all;
    }

    private static @Nullable String message(Errors error) {
        return switch (error) {
            case INVALID_RECORD_STATE -> "The offset cannot be acknowledged. The offset is not acquired.";
            case INVALID_REQUEST ->
                "Batch record not found. The first offset in request is past acquired records."
                        + " Or offsets overlap, or an acknowledge type is unknown.";
            default -> error.message();
        };
    }

    private ShareAcknowledgeResponseData response(
            RequestContext context, String groupId, Map<SharePartitionKey, Errors> results) {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData()
                .setAcquisitionLockTimeoutMs(
                        shares.partitions().settings(groupId).limits().lockMs());
        ClusterImage image = shares.image().get();
        CurrentLeaders leaders = new CurrentLeaders(image, context.listenerName());
        results.forEach((key, error) -> {
            ShareAcknowledgeTopicResponse topic = response.responses().find(key.topicId());
            if (topic == null) {
                topic = new ShareAcknowledgeTopicResponse().setTopicId(key.topicId());
                response.responses().add(topic);
            }
            PartitionData partition = new PartitionData()
                    .setPartitionIndex(key.partition())
                    .setErrorCode(error.code())
                    .setErrorMessage(message(error));
            if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
                CurrentLeaders.Leader leader =
                        leaders.leader(image.topicNames().getOrDefault(key.topicId(), ""), key.partition());
                partition.setCurrentLeader(
                        new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
            }
            topic.partitions().add(partition);
        });
        leaders.nodes()
                .forEach(node -> response.nodeEndpoints()
                        .add(new NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack())));
        return response;
    }
}
