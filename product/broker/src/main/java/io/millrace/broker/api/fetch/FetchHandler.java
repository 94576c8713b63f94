package io.millrace.broker.api.fetch;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.ClusterImage;
import io.millrace.replication.Replication;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetch, versions 4 to 18: byte limits (KIP-74), isolation levels (KIP-98), fetch sessions (KIP-227), leader epochs
 * (KIP-320), fetching from followers (KIP-392), topic ids (KIP-516, version 13), diverging epochs (KIP-595), broker
 * epochs (KIP-903), current leaders (KIP-951, version 16).
 *
 * <p>Followers read up to the log end. They report their durable offset in the request ({@link
 * io.millrace.replication.follower.DurableOffsetField}).
 */
public final class FetchHandler implements ApiHandler<FetchRequestData> {
    static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;
    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;

    private final PartitionReader reader;
    private final FetchSessions sessions;

    /** @param responseBytesMax fetch.max.bytes of the broker */
    public FetchHandler(
            Replication replication, FetchSessions sessions, Supplier<ClusterImage> image, int responseBytesMax) {
        this.reader = new PartitionReader(replication, image, responseBytesMax);
        this.sessions = sessions;
    }

    @Override
    public Class<FetchRequestData> requestType() {
        return FetchRequestData.class;
    }

    /** A client that fetches as a follower could make records count as replicated. */
    @Override
    public void authorize(RequestContext context, FetchRequestData request) {
        if (!context.mayBeBroker() && Fetcher.isFollower(request, context.apiVersion())) {
            AuditLog.deniedToClients(context.access(), "Fetch as a follower");
            throw new ClusterAuthorizationException("Only brokers of this cluster may fetch as followers.");
        }
    }

    @Override
    public CompletionStage<FetchResponseData> handle(RequestContext context, FetchRequestData request) {
        if (request.isolationLevel() < 0 || request.isolationLevel() > IsolationLevel.READ_COMMITTED.id()) {
            throw new InvalidRequestException("Unknown isolation level " + request.isolationLevel() + ".");
        }
        if (Fetcher.isFollower(request, context.apiVersion())) {
            context.markFollower();
        }
        boolean byTopicId = context.apiVersion() >= FIRST_VERSION_WITH_TOPIC_IDS;
        if (request.sessionEpoch() == INITIAL_EPOCH || request.sessionEpoch() == FINAL_EPOCH) {
            return start(context, request, fullFetch(request, byTopicId));
        }
        FetchSession session = sessions.session(request.sessionId());
        Errors error = session == null
                ? Errors.FETCH_SESSION_ID_NOT_FOUND
                : sessions.update(session, request, byTopicId, context.steadyMs());
        return session == null || error != Errors.NONE
                ? CompletableFuture.completedFuture(new FetchResponseData().setErrorCode(error.code()))
                : start(context, request, incrementalFetch(session, request));
    }

    private FetchContext fullFetch(FetchRequestData request, boolean byTopicId) {
        sessions.remove(request.sessionId());
        List<FetchedPartition> partitions = FetchedPartition.allOf(request);
        return new FetchContext.Full(partitions, request.sessionEpoch() == FINAL_EPOCH ? null : sessions, byTopicId);
    }

    private FetchContext incrementalFetch(FetchSession session, FetchRequestData request) {
        if (session.size() == 0) {
            sessions.remove(session.id());
            return new FetchContext.Full(List.of(), null, false);
        }
        return new FetchContext.Incremental(session, request.sessionEpoch());
    }

    private CompletionStage<FetchResponseData> start(
            RequestContext context, FetchRequestData request, FetchContext fetchContext) {
        return reader.replication()
                .transport()
                .filter(_ -> Fetcher.isFollower(request, context.apiVersion()))
                .flatMap(transport -> transport.serve(request, () -> read(context, request, fetchContext, false)))
                .orElseGet(() -> read(context, request, fetchContext, true));
    }

    private CompletionStage<FetchResponseData> read(
            RequestContext context, FetchRequestData request, FetchContext fetchContext, boolean isDirect) {
        PendingFetch fetch = new PendingFetch(context, request, reader, fetchContext, isDirect);
        fetch.start();
        return fetch;
    }
}
