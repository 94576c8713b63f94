package io.millrace.broker.api;

import io.millrace.broker.quota.ClientLimits;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.ThrottleTimeField;
import io.millrace.broker.usage.ClientUsage;
import io.millrace.broker.usage.ProduceStages;
import io.millrace.broker.usage.UsageTable;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.RequestDecoder;
import io.millrace.protocol.RequestFrame;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import io.millrace.security.acl.ClientAccess;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to this broker without a connection: those of a {@link User}, or those of the broker itself. That saves CPU, and on a listener with
 * SASL but without TLS a stand-alone broker could not prove that it is a broker.
 *
 * <p>Thread-safe.
 */
public final class LocalRequests implements BrokerRequests {
    private static final String CLIENT_ID = "broker";

    private final Executor blocking;
    private final ScheduledExecutorService eventLoop;
    private final String listenerName;
    private final @Nullable User user;
    private final CompletableFuture<RequestDispatcher> dispatcherFuture = new CompletableFuture<>();

    /**
     * A user in whose name requests are sent, so that ACLs, quotas and the audit log apply. The caller has to observe the
     * throttle time of responses.
     */
    public record User(ClientAccess access, InetAddress address, ClientQuotas quotas, UsageTable clients) {
        public ClientLimits limits() {
            return quotas.limits(access.principal().getName(), access.clientId());
        }

        ClientUsage usage() {
            return clients.of(access.principal().toString(), access.clientId(), access.host());
        }
    }

    /** The memory of one request, which starts with one reference. See {@link RequestContext#retainBody}. */
    public record FrameMemory(IntFunction<ByteBuffer> allocator, Runnable retain, Runnable release) {
        private static final FrameMemory HEAP = new FrameMemory(ByteBuffer::allocate, () -> {}, () -> {});
    }

    /**
     * @param blocking runs work that may block
     * @param eventLoop one thread, which runs the handlers and their timers
     * @param listenerName the listener whose addresses responses contain
     * @param user null for the broker itself
     */
    public LocalRequests(
            Executor blocking, ScheduledExecutorService eventLoop, String listenerName, @Nullable User user) {
        this.eventLoop = eventLoop;
        this.blocking = blocking;
        this.listenerName = listenerName;
        this.user = user;
    }

    /** Starts serving requests, including those that were sent earlier. */
    public void serve(RequestDispatcher dispatcher) {
        dispatcherFuture.complete(dispatcher);
    }

    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        return send(FrameMemory.HEAP, key, version, request, response);
    }

    /** Encodes the request into the given memory, and releases the first reference with the response. */
    public <T extends ApiMessage> CompletableFuture<T> send(
            FrameMemory memory, ApiKeys key, short version, ApiMessage request, T response) {
        return sendOn(eventLoop, memory, key, version, request, response);
    }

    /**
     * Returns a sender that handles the requests to this broker on the calling thread, and passes on all others. Its callers must hold no
     * lock, and their futures complete on any thread.
     */
    public BrokerRequests onCallingThread(int thisBrokerId, BrokerRequests others) {
        return new BrokerRequests() {
            @Override
            public <T extends ApiMessage> CompletableFuture<T> send(
                    int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
                return brokerId == thisBrokerId
                        ? sendOn(Runnable::run, FrameMemory.HEAP, key, version, request, response)
                        : others.send(brokerId, key, version, request, response);
            }
        };
    }

    private <T extends ApiMessage> CompletableFuture<T> sendOn(
            Executor executor, FrameMemory memory, ApiKeys key, short version, ApiMessage request, T response) {
        ByteBuffer frame;
        try {
            frame = RequestFrame.encode(key, version, 0, CLIENT_ID, null, request, memory.allocator())
                    .position(Integer.BYTES);
        } catch (RuntimeException notEncodable) {
            memory.release().run();
            throw notEncodable;
        }
        return dispatcherFuture
                .thenComposeAsync(dispatcher -> dispatch(dispatcher, frame.slice(), memory, response), executor)
                .whenComplete((_, _) -> memory.release().run());
    }

    private <T extends ApiMessage> CompletableFuture<T> dispatch(
            RequestDispatcher dispatcher, ByteBuffer frame, FrameMemory memory, T response) {
        int requestBytes = frame.remaining();
        ApiRequest request = new RequestDecoder(dispatcher.registry()).decode(frame);
        RequestHeader header = request.header();
        long startNanos = System.nanoTime();
        var handled =
                dispatcher.dispatch(new Context(header, memory, blocking, eventLoop, listenerName, user), request);
        long nanos = System.nanoTime() - startNanos;
        return handled.<T>thenApply(message -> {
                    int responseBytes = read(header, message, response);
                    if (user != null) {
                        int throttleMs = ThrottleTimeField.millis(
                                user.quotas().charge(user.limits(), header.key(), requestBytes, responseBytes, nanos));
                        user.usage().served(requestBytes, responseBytes, throttleMs);
                        ThrottleTimeField.set(response, throttleMs);
                    }
                    return response;
                })
                .toCompletableFuture();
    }

    /** Copies a handler's message into the response, and returns its size. */
    private static int read(RequestHeader header, @Nullable ApiMessage message, ApiMessage response) {
        ResponseFrame frame =
                new ResponseFrame(header, Objects.requireNonNull(message, header.key() + " has no response"));
        ByteBuffer bytes = ByteBuffer.allocate(frame.totalSize());
        frame.writeTo(new ByteBufferAccessor(bytes) {
            @Override
            public void writeRecords(BaseRecords records) {
                if (records instanceof LogSlice slice) {
                    copy(slice, bytes);
                } else {
                    super.writeRecords(records);
                }
            }
        });
        RequestFrame.decode(header.key(), header.apiVersion(), bytes.flip().position(Integer.BYTES), response);
        return frame.totalSize();
    }

    private static void copy(LogSlice slice, ByteBuffer target) {
        try {
            if (slice.copyTo(target, 0) < slice.sizeInBytes()) {
                throw new EOFException("The log was truncated while it was read. Try again");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
    }

    private record Context(
            RequestHeader header,
            FrameMemory memory,
            Executor blocking,
            ScheduledExecutorService eventLoop,
            String listenerName,
            @Nullable User user)
            implements RequestContext {
        @Override
        public ClientAccess access() {
            return user == null ? ClientAccess.UNRESTRICTED : user.access();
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
        public int fetchBytesMax() {
            return user == null
                    ? Integer.MAX_VALUE
                    : user.quotas().fetchBytesMax(user.limits().fetch());
        }

        @Override
        public boolean mayChangePartitions(int count, boolean strict) {
            return user == null
                    || user.quotas().changePartitions(principal().getName(), clientId(), count, strict) == 0
                    || !strict;
        }

        @Override
        public void wrote(Uuid topic, int bytes, int records, long receivedMs, ProduceStages.Wait wait) {
            if (user != null) {
                user.usage().wrote(topic, bytes, records, receivedMs);
            }
        }

        @Override
        public String connectionId() {
            return CLIENT_ID;
        }

        @Override
        public int readerId() {
            return PartitionLog.ANONYMOUS_READER;
        }

        @Override
        public boolean connected() {
            return true;
        }

        @Override
        public void retainBody() {
            memory.retain().run();
        }

        @Override
        public void releaseBody() {
            memory.release().run();
        }
    }
}
