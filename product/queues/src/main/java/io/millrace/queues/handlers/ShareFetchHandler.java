package io.millrace.queues.handlers;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.ShareSession;
import io.millrace.queues.share.ShareSessions;
import io.millrace.queues.share.ShareSessions.Member;
import io.millrace.security.admission.TaskShares;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * ShareFetch, versions 1 and 2: locks records for a member of a share group and returns them (KIP-932), in whole batches
 * or with an exact limit (KIP-1206). The request can acknowledge earlier records, and renew their locks (KIP-1222).
 *
 * @param responseBytesMax {@code fetch.max.bytes} of the broker
 */
public record ShareFetchHandler(ShareRequests shares, int responseBytesMax, TaskShares steps)
        implements ApiHandler<ShareFetchRequestData> {
    public ShareFetchHandler(ShareRequests shares, int responseBytesMax) {
        this(shares, responseBytesMax, new TaskShares());
    }

    @Override
    public Class<ShareFetchRequestData> requestType() {
        return ShareFetchRequestData.class;
    }

    @Override
    public CompletionStage<ShareFetchResponseData> handle(RequestContext context, ShareFetchRequestData request) {
        String groupId = request.groupId();
        if (groupId == null || request.memberId() == null) {
            throw new InvalidRequestException("The request has no group ID or no member ID.");
        }
        int epoch = request.shareSessionEpoch();
        if (ShareSessions.isInitial(epoch) && hasAcknowledgements(request)) {
            return error(Errors.INVALID_REQUEST);
        }
        boolean isHttp = HttpMembers.contains(request.memberId());
        Member member = new Member(groupId, isHttp ? HttpMembers.id("") : request.memberId());
        ShareSessions.Result result = isHttp
                ? shares.sessions().lease(member, context)
                : shares.sessions().next(member, epoch, context);
        ShareSession session = result.session();
        if (session == null) {
            return error(result.error());
        }
        Errors error = shares.sessions().update(member, session, added(groupId, request), removed(groupId, request));
        if (error != Errors.NONE) {
            return error(error);
        }
        PendingShareFetch fetch = new PendingShareFetch(
                context,
                steps.of(context.access(), context.blocking()),
                request,
                shares,
                new Member(groupId, request.memberId()),
                session,
                Math.min(Math.min(responseBytesMax, request.maxBytes()), Math.max(1, context.fetchBytesMax())));
        fetch.start();
        return fetch;
    }

    private static CompletableFuture<ShareFetchResponseData> error(Errors error) {
        return CompletableFuture.completedFuture(
                new ShareFetchResponseData().setErrorCode(error.code()).setErrorMessage(error.message()));
    }

    private static boolean hasAcknowledgements(ShareFetchRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty());
    }

    static List<SharePartitionKey> added(String groupId, ShareFetchRequestData request) {
        List<SharePartitionKey> added = new ArrayList<>();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> added.add(
                                new SharePartitionKey(groupId, topic.topicId(), partition.partitionIndex()))));
        return added;
    }

    private static List<SharePartitionKey> removed(String groupId, ShareFetchRequestData request) {
        List<SharePartitionKey> removed = new ArrayList<>();
        request.forgottenTopicsData()
                .forEach(topic -> topic.partitions()
                        .forEach(index -> removed.add(new SharePartitionKey(groupId, topic.topicId(), index))));
        return removed;
    }
}
