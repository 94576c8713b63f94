package io.millrace.network;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.protocol.ProduceBatches;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Request handlers whose responses are controlled by a test. */
public final class TestHandlers {
    private TestHandlers() {}

    /** A request that a handler has received and not answered yet. */
    record PendingRequest<Q>(RequestContext context, Q request, CompletableFuture<@Nullable ApiMessage> response) {}

    /** Answers heartbeats immediately, with the generation id as the throttle time. Fails for the group "throw". */
    public static final class EchoHandler implements ApiHandler<HeartbeatRequestData> {
        @Override
        public ApiKeys key() {
            return ApiKeys.HEARTBEAT;
        }

        @Override
        public Class<HeartbeatRequestData> requestType() {
            return HeartbeatRequestData.class;
        }

        @Override
        public CompletionStage<HeartbeatResponseData> handle(RequestContext context, HeartbeatRequestData request) {
            if (request.groupId().equals("throw")) {
                throw new IllegalStateException("expected by the test");
            }
            return CompletableFuture.completedFuture(
                    new HeartbeatResponseData().setThrottleTimeMs(request.generationId()));
        }
    }

    /** Leaves produce requests to the test, with their bytes retained. */
    public static final class ManualProduceHandler implements ApiHandler<ProduceBatches> {
        final Queue<PendingRequest<ProduceBatches>> pending = new ConcurrentLinkedQueue<>();

        @Override
        public ApiKeys key() {
            return ApiKeys.PRODUCE;
        }

        @Override
        public Class<ProduceBatches> requestType() {
            return ProduceBatches.class;
        }

        @Override
        public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, ProduceBatches request) {
            CompletableFuture<@Nullable ApiMessage> response = new CompletableFuture<>();
            context.retainBody();
            pending.add(new PendingRequest<>(context, request, response));
            return response;
        }

        /** Answers the oldest pending request. */
        void answerNext(@Nullable ApiMessage response) {
            PendingRequest<ProduceBatches> oldest = pending.remove();
            oldest.context().releaseBody();
            oldest.response().complete(response);
        }
    }

    /** Leaves fetch requests to the test. */
    public static final class ManualFetchHandler implements ApiHandler<FetchRequestData> {
        public final Queue<PendingRequest<FetchRequestData>> pending = new ConcurrentLinkedQueue<>();

        @Override
        public ApiKeys key() {
            return ApiKeys.FETCH;
        }

        @Override
        public Class<FetchRequestData> requestType() {
            return FetchRequestData.class;
        }

        @Override
        public CompletionStage<? extends @Nullable ApiMessage> handle(
                RequestContext context, FetchRequestData request) {
            CompletableFuture<@Nullable ApiMessage> response = new CompletableFuture<>();
            pending.add(new PendingRequest<>(context, request, response));
            return response;
        }

        /** Answers the oldest pending request. */
        public void answerNext(FetchResponseData response) {
            pending.remove().response().complete(response);
        }
    }
}
