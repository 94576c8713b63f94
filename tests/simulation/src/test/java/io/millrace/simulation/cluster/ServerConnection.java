package io.millrace.simulation.cluster;

import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import io.millrace.simulation.runtime.Pipe;
import io.millrace.simulation.runtime.SimulatedEventLoop;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The broker's end of a connection. It handles requests concurrently, and sends the responses in the order of the requests. */
final class ServerConnection {
    private final Broker broker;
    private final Pipe responses;
    private final SimulatedEventLoop eventLoop;
    private final Deque<PendingResponse> pending = new ArrayDeque<>();

    private static final class PendingResponse {
        private final Consumer<ByteBuffer> receiver;
        private @Nullable ByteBuffer frame;

        PendingResponse(Consumer<ByteBuffer> receiver) {
            this.receiver = receiver;
        }
    }

    ServerConnection(Broker broker, Pipe responses) {
        this.broker = broker;
        this.responses = responses;
        this.eventLoop = new SimulatedEventLoop(broker.process());
    }

    boolean isOf(@Nullable Broker other) {
        return broker.equals(other);
    }

    /** @param receiver called at the client with the response's frame */
    void receive(ByteBuffer frame, Consumer<ByteBuffer> receiver) {
        PendingResponse response = new PendingResponse(receiver);
        pending.add(response);
        eventLoop.execute(() -> {
            ApiRequest request = broker.decode(frame);
            var result = broker.handle(
                            new SimulatedRequestContext(broker, eventLoop, responses, request.header()), request)
                    .toCompletableFuture();
            Executor executor = result.isDone() ? Runnable::run : eventLoop;
            var _ = result.whenCompleteAsync((body, failure) -> complete(request, response, body, failure), executor);
        });
    }

    private void complete(
            ApiRequest request, PendingResponse response, @Nullable ApiMessage body, @Nullable Throwable failure) {
        RequestHeader header = request.header();
        ApiMessage message = failure == null
                ? body
                : ErrorMapping.response(header.key(), header.apiVersion(), request.body(), failure);
        if (message != null && !broker.process().hasEnded()) {
            try {
                response.frame = Frames.encodeResponse(new ResponseFrame(header, message));
            } catch (UncheckedIOException unreadable) {
                return; // a real broker closes the connection. Here the request times out
            }
            sendCompleted();
        }
    }

    /** Sends all responses that do not have to wait for an earlier one. */
    private void sendCompleted() {
        for (PendingResponse next = pending.peek(); next != null && next.frame != null; next = pending.peek()) {
            pending.remove();
            Consumer<ByteBuffer> receiver = next.receiver;
            ByteBuffer frame = next.frame;
            responses.send(() -> receiver.accept(frame));
        }
    }
}
