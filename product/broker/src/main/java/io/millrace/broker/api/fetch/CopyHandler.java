package io.millrace.broker.api.fetch;

import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.replication.follower.CopyRequest;
import io.millrace.replication.repair.DamageRepairs;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Answers a Fetch that is a {@link CopyRequest} of another broker, and passes on all others. */
public final class CopyHandler extends ForwardingHandler<FetchRequestData> {
    private final DamageRepairs repairs;

    public CopyHandler(FetchHandler handler, DamageRepairs repairs) {
        super(handler);
        this.repairs = repairs;
    }

    /** Only brokers may fetch as followers, which {@link FetchHandler#authorize} has checked. */
    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, FetchRequestData request) {
        CopyRequest copy = Fetcher.isFollower(request, context.apiVersion()) ? CopyRequest.of(request) : null;
        if (copy == null) {
            return handler.handle(context, request);
        }
        return repairs.copy(copy)
                .thenApply(CopyRequest::response)
                .exceptionally(failure -> new FetchResponseData()
                        .setErrorCode(Errors.forException(failure).code()));
    }
}
