package io.millrace.network.peer;

import io.millrace.network.frame.FrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another broker, which has one request in flight at a time. The socket is read into a buffer of the
 * response's size, from which records are written to their logs. Owned by its event loop, except for the methods marked
 * as safe for any thread.
 */
final class BrokerConnection extends ChannelInboundHandlerAdapter {
    private final FrameReader reader = FrameReader.unlimited();
    private final boolean authenticated;
    private final Consumer<BrokerConnection> onIdle;
    private final AtomicReference<@Nullable Pending> pending = new AtomicReference<>();
    private volatile @Nullable Channel channel;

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
        private volatile boolean arriving;

        ResponseFuture(ResponseDecoder<T> decoder) {
            this.decoder = decoder;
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
     * @param onIdle called before a response is completed, when the connection can take the next request
     */
    BrokerConnection(boolean authenticated, Consumer<BrokerConnection> onIdle) {
        this.authenticated = authenticated;
        this.onIdle = onIdle;
    }

    /** Supplies the buffers for reads from the socket or from TLS. */
    FrameReader reader() {
        return reader;
    }

    // ---- safe for any thread

    boolean isAuthenticated() {
        return authenticated;
    }

    void close() {
        Channel present = channel;
        if (present != null) {
            var _ = present.close();
        }
    }

    boolean isOpen() {
        Channel present = channel;
        return present != null && present.isActive();
    }

    /**
     * Sends a request. The previous one must have been answered.
     *
     * @param frame the request with its size field
     */
    <T> CompletableFuture<T> send(ByteBuffer frame, ResponseDecoder<T> decoder) {
        ResponseFuture<T> response = new ResponseFuture<>(decoder);
        Channel present = channel;
        pending.set(new Pending(response, System.nanoTime()));
        if (present == null || !present.isActive()) {
            fail(new IOException("The connection to the broker has been closed"));
            return response;
        }
        var _ = present.writeAndFlush(Unpooled.wrappedBuffer(frame)).addListener(sent -> {
            if (!sent.isSuccess()) {
                fail(sent.cause());
                var _ = present.close();
            }
        });
        return response;
    }

    /** Closes the connection if a response has not arrived within the given time. */
    void closeIfTimedOut(long responseNanosMax) {
        Pending present = pending.get();
        Channel open = channel;
        if (present != null && open != null && System.nanoTime() - present.sentNanos > responseNanosMax) {
            var _ = open.close();
        }
    }

    private void fail(Throwable cause) {
        Pending present = pending.getAndSet(null);
        if (present != null) {
            present.response.completeExceptionally(cause);
        }
    }

    // ---- event loop

    /** Runs before the connection is handed to its first user. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        reader.received((ByteBuf) message);
        Pending present = pending.get();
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
        Pending present = pending.getAndSet(null);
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
        onIdle.accept(this);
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
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
        var _ = context.close();
    }
}
