package io.millrace.broker.api;

import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RequestDecoder;
import io.millrace.protocol.RequestFrame;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import io.millrace.security.acl.ClientAccess;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a stand-alone broker to itself without a connection. On a listener with SASL but without TLS,
 * the broker could not prove that it is a broker.
 *
 * <p>Without a {@link User}, only for API keys whose handlers need no timers. Thread-safe.
 */
public final class LocalRequests implements BrokerRequests {
    private static final String CLIENT_ID = "broker";

    private final Executor blocking;
    private final @Nullable User user;
    private final CompletableFuture<RequestDispatcher> dispatcherFuture = new CompletableFuture<>();

    /**
     * A user in whose name requests are sent, so that ACLs and the audit log apply.
     *
     * @param eventLoop one thread, which runs the handlers and their timers
     */
    public record User(ClientAccess access, InetAddress address, ScheduledExecutorService eventLoop) {}

    /** @param blocking runs work that may block */
    public LocalRequests(Executor blocking) {
        this(blocking, null);
    }

    public LocalRequests(Executor blocking, @Nullable User user) {
        this.blocking = blocking;
        this.user = user;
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
        return dispatcherFuture.thenComposeAsync(
                dispatcher -> dispatch(dispatcher, frame.slice(), response),
                user == null ? blocking : user.eventLoop());
    }

    private <T extends ApiMessage> CompletableFuture<T> dispatch(
            RequestDispatcher dispatcher, ByteBuffer frame, T response) {
        ApiRequest request = new RequestDecoder(dispatcher.registry()).decode(frame);
        return dispatcher
                .dispatch(new Context(request.header(), blocking, user), request)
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

    private record Context(
            RequestHeader header,
            Executor blocking,
            @Nullable User user) implements RequestContext {
        @Override
        public ClientAccess access() {
            return user == null ? ClientAccess.UNRESTRICTED : user.access();
        }

        @Override
        public KafkaPrincipal principal() {
            return access().principal();
        }

        @Override
        public short apiVersion() {
            return header.apiVersion();
        }

        @Override
        public String clientId() {
            return user == null ? header.clientId() : user.access().clientId();
        }

        @Override
        public InetAddress clientAddress() {
            return user == null ? InetAddress.getLoopbackAddress() : user.address();
        }

        @Override
        public boolean mayBeBroker() {
            return user == null;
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
            if (user == null) {
                throw new UnsupportedOperationException("Requests without a connection have no event loop");
            }
            return user.eventLoop();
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
