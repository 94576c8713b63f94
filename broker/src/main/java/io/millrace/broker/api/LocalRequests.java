package io.millrace.broker.api;

import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RequestDecoder;
import io.millrace.protocol.RequestFrame;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a stand-alone broker to itself without a connection. On a listener with SASL but without TLS,
 * the broker could not prove that it is a broker.
 *
 * <p>Only for API keys whose handlers need neither timers nor the bytes of the request. Thread-safe.
 */
public final class LocalRequests implements BrokerRequests {
    private static final String CLIENT_ID = "broker";

    private final Executor blocking;
    private final CompletableFuture<RequestDispatcher> dispatcherFuture = new CompletableFuture<>();

    /** @param blocking runs virtual threads */
    public LocalRequests(Executor blocking) {
        this.blocking = blocking;
    }

    /** Starts serving requests, including those that were sent earlier. */
    public void serve(RequestDispatcher dispatcher) {
        dispatcherFuture.complete(dispatcher);
    }

    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        ByteBuffer frame =
                RequestFrame.encode(key, version, 0, CLIENT_ID, request).position(Integer.BYTES);
        return dispatcherFuture.thenComposeAsync(dispatcher -> dispatch(dispatcher, frame.slice(), response), blocking);
    }

    private <T extends ApiMessage> CompletableFuture<T> dispatch(
            RequestDispatcher dispatcher, ByteBuffer frame, T response) {
        ApiRequest request = new RequestDecoder(dispatcher.registry()).decode(frame);
        return dispatcher
                .dispatch(new Context(request.header(), blocking), request)
                .<T>thenApply(message -> read(request.header(), message, response))
                .toCompletableFuture();
    }

    private static <T extends ApiMessage> T read(RequestHeader header, @Nullable ApiMessage message, T response) {
        ResponseFrame frame =
                new ResponseFrame(header, Objects.requireNonNull(message, header.key() + " has no response"));
        ByteBuffer bytes = ByteBuffer.allocate(frame.totalSize());
        frame.writeTo(new ByteBufferAccessor(bytes));
        RequestFrame.decode(header.key(), header.apiVersion(), bytes.flip().position(Integer.BYTES), response);
        return response;
    }

    private record Context(RequestHeader header, Executor blocking) implements RequestContext {
        @Override
        public short apiVersion() {
            return header.apiVersion();
        }

        @Override
        public String clientId() {
            return header.clientId();
        }

        @Override
        public InetAddress clientAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public boolean mayBeBroker() {
            return true;
        }

        @Override
        public String listenerName() {
            return "";
        }

        @Override
        public String connectionId() {
            return CLIENT_ID;
        }

        @Override
        public boolean connected() {
            return true;
        }

        @Override
        public ScheduledExecutorService eventLoop() {
            throw new UnsupportedOperationException("Requests without a connection have no event loop");
        }

        @Override
        public void retainBody() {
            // The request is on the heap.
        }

        @Override
        public void releaseBody() {
            // The request is on the heap.
        }
    }
}
