package io.millrace.network.peer;

import io.millrace.network.frame.FrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another broker, which responds in the order of the requests. The socket is read into a buffer of the
 * response's size, from which records are written to their logs. Owned by its event loop.
 */
final class BrokerConnection extends ChannelInboundHandlerAdapter {
    private final FrameReader reader = FrameReader.unlimited();
    private final boolean authenticated;
    private final Runnable onRoom;
    private final Queue<Pending> pending = new ArrayDeque<>();
    private @Nullable Channel channel;
    private boolean ending;
    private long lastResponseNanos = System.nanoTime();

    private record Pending(ResponseFuture<?> response, long sentNanos) {}

    /**
     * Decodes a response frame, which has no size field, and releases it. Throws if it is malformed: the connection is
     * then closed.
     */
    interface ResponseDecoder<T> {
        T decode(ByteBuf frame);
    }

    static final class ResponseFuture<T> extends CompletableFuture<T> {
        private final ResponseDecoder<T> decoder;
        private final long createdNanos = System.nanoTime();
        private volatile boolean arriving;

        ResponseFuture(ResponseDecoder<T> decoder) {
            this.decoder = decoder;
        }

        long createdNanos() {
            return createdNanos;
        }

        /** Whether a part of the response has been received. */
        boolean isArriving() {
            return arriving;
        }

        /** Decodes the response. The returned task completes the future. */
        private Runnable decode(ByteBuf frame) {
            T response = decoder.decode(frame);
            return () -> complete(response);
        }
    }

    /**
     * @param authenticated whether this broker proves to the other one that it is a broker
     * @param onRoom called before a response is completed, and when the connection has been closed
     */
    BrokerConnection(boolean authenticated, Runnable onRoom) {
        this.authenticated = authenticated;
        this.onRoom = onRoom;
    }

    /** Supplies the buffers for reads from the socket or from TLS. */
    FrameReader reader() {
        return reader;
    }

    boolean isAuthenticated() {
        return authenticated;
    }

    void close() {
        ending = true;
        Channel present = channel;
        if (present != null) {
            var _ = present.close();
        }
    }

    boolean isOpen() {
        Channel present = channel;
        return !ending && present != null && present.isActive();
    }

    /**
     * Sends a request.
     *
     * @param frame the request with its size field
     */
    void send(ByteBuffer frame, ResponseFuture<?> response) {
        Channel present = channel;
        pending.add(new Pending(response, System.nanoTime()));
        if (present == null || !present.isActive()) {
            fail(new IOException("The connection to the broker has been closed"));
            return;
        }
        var _ = present.writeAndFlush(Unpooled.wrappedBuffer(frame)).addListener(sent -> {
            if (!sent.isSuccess()) {
                fail(sent.cause());
                var _ = present.close();
            }
        });
    }

    /** Number of requests without a response. */
    int inFlight() {
        return pending.size();
    }

    /** Closes the connection if a response has not arrived in time, or if it has been unused for too long. */
    void closeIfTimedOut(long nowNanos, long responseNanosMax, long idleNanosMax) {
        Pending oldest = pending.peek();
        if (oldest == null
                ? nowNanos - lastResponseNanos > idleNanosMax
                : nowNanos - oldest.sentNanos > responseNanosMax) {
            close();
        }
    }

    /** The connection takes no further request, which would get the response to a failed one. */
    private void fail(Throwable cause) {
        ending = true;
        while (!pending.isEmpty()) {
            pending.remove().response.completeExceptionally(cause);
        }
    }

    /** Runs before the connection is handed to its first user. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        reader.received((ByteBuf) message);
        Pending present = pending.peek();
        if (present != null) {
            present.response.arriving = true;
        }
        for (int size = reader.nextSize(); size >= 0; size = reader.nextSize()) {
            ByteBuf frame = reader.next(size, context.alloc());
            if (frame == null) {
                return;
            }
            received(frame);
        }
    }

    private void received(ByteBuf frame) {
        Pending present = pending.poll();
        if (present == null) {
            frame.release();
            return;
        }
        Runnable completion;
        try {
            completion = present.response.decode(frame);
        } catch (RuntimeException malformed) {
            present.response.completeExceptionally(malformed);
            throw malformed;
        }
        lastResponseNanos = System.nanoTime();
        onRoom.run();
        completion.run();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reader.trim(context.alloc());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        reader.release();
        fail(new IOException("The broker at " + context.channel().remoteAddress() + " has closed the connection"));
        onRoom.run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
        var _ = context.close();
    }
}
