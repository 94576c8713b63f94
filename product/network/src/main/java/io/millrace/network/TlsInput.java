package io.millrace.network;

import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.TlsHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayDeque;
import javax.net.ssl.SSLException;

/**
 * Copies decrypted bytes into the buffers of the connection's {@link FrameReader}, where a connection without TLS reads
 * them from the socket. While the connection does not read, at most the bytes of one read from the socket wait here.
 * Owned by the event loop.
 */
public final class TlsInput extends ChannelDuplexHandler {
    /**
     * Limits the TLS records that wait for the client to read. Responses stay far below it. But TLS answers some
     * messages by itself, also before the client has authenticated.
     */
    private static final int UNSENT_RECORDS_MAX = 16 << 10;

    private final FrameReader reader;
    private final ArrayDeque<ByteBuf> decrypted = new ArrayDeque<>();

    public TlsInput(FrameReader reader) {
        this.reader = reader;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        decrypted.add((ByteBuf) message);
        passOn(context);
    }

    private void passOn(ChannelHandlerContext context) {
        for (ByteBuf next = decrypted.peek(); next != null; next = decrypted.peek()) {
            if (!next.isReadable()) {
                decrypted.remove().release();
                continue;
            }
            ByteBuf target = reader.readBuffer(context.alloc());
            if (!target.isWritable()) {
                target.release();
                return;
            }
            target.writeBytes(next, Math.min(target.writableBytes(), next.readableBytes()));
            context.fireChannelRead(target);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        if (unsent != null && unsent.size() > UNSENT_RECORDS_MAX) {
            TlsListener.REFUSALS.info(
                    "Closed a connection from {}: {}",
                    context.channel().remoteAddress(),
                    "it does not read what TLS sends");
            TlsHandler.closeAtOnce(context.channel());
            return;
        }
        context.fireChannelReadComplete();
    }

    /** Passes on waiting bytes when the connection reads again. The socket comes after them, because its end closes the connection. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (decrypted.isEmpty()) {
            context.read();
            return;
        }
        context.executor().execute(() -> {
            passOn(context);
            context.fireChannelReadComplete();
            if (context.channel().config().isAutoRead()) {
                read(context);
            }
        });
    }

    /** Reports invalid TLS records as an I/O error of the connection: they are no failure of the broker. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        context.fireExceptionCaught(failure.getCause() instanceof SSLException tls ? tls : failure);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        decrypted.forEach(ByteBuf::release);
        decrypted.clear();
    }
}
