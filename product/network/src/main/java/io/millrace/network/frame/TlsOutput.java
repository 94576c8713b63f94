package io.millrace.network.frame;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;

/**
 * Reads log slices into memory in pieces, as fast as the client reads, because TLS cannot encrypt what sendfile sends. Small slices and the
 * bytes between them share a system call. Owned by the event loop.
 */
public final class TlsOutput extends ChannelDuplexHandler {
    /** The bytes for one system call. A slow client holds up to 200 KB: these, and what is left of the call before. */
    private static final int PIECE_BYTES = 128 << 10;

    private final ArrayDeque<Write> waiting = new ArrayDeque<>(0);

    /** Bytes of the first waiting slice that were passed on. */
    private int slicePosition;

    private boolean sending;

    /** @param message a buffer or a {@link LogSliceRegion} */
    private record Write(Object message, ChannelPromise promise) {
        void fail(Throwable cause) {
            ReferenceCountUtil.release(message);
            promise.tryFailure(cause);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (waiting.isEmpty() && message instanceof ByteBuf) {
            var _ = context.write(message, promise);
        } else {
            waiting.add(new Write(message, promise));
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (waiting.isEmpty() || !context.channel().isWritable()) {
            context.flush();
        }
        send(context);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        send(context);
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        send(context);
        context.fireChannelInactive();
    }

    /** Sends until the socket is full. A flush calls this again when it makes the channel writable. */
    private void send(ChannelHandlerContext context) {
        if (sending) {
            return;
        }
        sending = true;
        try {
            while (!waiting.isEmpty()
                    && context.channel().isActive()
                    && context.channel().isWritable()) {
                for (int room = PIECE_BYTES; room > 0 && !waiting.isEmpty(); ) {
                    room -= passOnNext(context, room);
                }
                context.flush();
            }
        } catch (IOException | RuntimeException unreadable) {
            failAll(unreadable);
            var _ = context.close(); // the client has half a response
        } finally {
            sending = false;
        }
        if (!waiting.isEmpty() && !context.channel().isActive()) {
            failAll(new ClosedChannelException());
        }
    }

    /** Returns the number of bytes. */
    private int passOnNext(ChannelHandlerContext context, int room) throws IOException {
        Write next = waiting.element();
        if (!(next.message() instanceof LogSliceRegion slice)) {
            int bytes = ((ByteBuf) next.message()).readableBytes();
            waiting.remove();
            var _ = context.write(next.message(), next.promise());
            return bytes;
        }
        int bytes = (int) Math.min(room, slice.count() - slicePosition);
        ByteBuf piece = context.alloc().directBuffer(bytes, bytes);
        try {
            slicePosition += slice.read(slicePosition, piece);
        } catch (IOException | RuntimeException e) {
            piece.release();
            throw e;
        }
        boolean isLast = slicePosition == slice.count();
        if (isLast) {
            waiting.remove();
            slicePosition = 0;
            slice.release();
        }
        var _ = context.write(piece, isLast ? next.promise() : context.newPromise());
        return bytes;
    }

    private void failAll(Throwable cause) {
        slicePosition = 0;
        for (Write write = waiting.poll(); write != null; write = waiting.poll()) {
            write.fail(cause);
        }
    }
}
