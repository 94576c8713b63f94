package io.millrace.network.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/**
 * Netty's handler of TLS, which gets only whole records, on the heap. The JDK's engine decrypts them there in place. In a direct buffer it
 * would copy them twice, and Netty once more to join the parts of a record. An incomplete record waits in direct memory, so that slow clients
 * cannot fill the heap. Owned by the event loop.
 */
public final class TlsHandler extends SslHandler {
    /** A record starts with its type (1 byte), version (2) and the length of the rest (2). */
    private static final int HEADER_BYTES = 5;

    private static final int LENGTH = 3;
    private static final int TYPE_MIN = 20;
    private static final int TYPE_MAX = 24;

    private ByteBuf incomplete = Unpooled.EMPTY_BUFFER;

    /** @param handshakes runs the costly steps of the handshake */
    public TlsHandler(SSLEngine engine, Executor handshakes) {
        super(engine, handshakes);
    }

    /**
     * Closes a channel, with or without TLS, and releases its buffers. Called on its event loop. {@link Channel#close} first waits until TLS
     * has sent close_notify, which a full socket or a step of the handshake delays. An event loop that stops cancels the timeout of that wait.
     */
    public static void closeAtOnce(Channel channel) {
        channel.unsafe().close(channel.voidPromise());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        ByteBuf received = (ByteBuf) message;
        ByteBuf records;
        try {
            if (incomplete.readableBytes() >= HEADER_BYTES
                    && incomplete.readableBytes() + received.readableBytes() < recordBytes(incomplete, 0)) {
                incomplete.writeBytes(received);
                return;
            }
            records = wholeRecords(context.alloc(), received);
        } finally {
            received.release();
        }
        super.channelRead(context, records);
    }

    /**
     * Netty answers close_notify at once. If the client has reset the connection, that write closes the channel, and requests that wait would
     * be lost. So the answer waits until the connection reads again.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (engine().isInboundDone() && !context.channel().config().isAutoRead()) {
            context.fireChannelReadComplete();
        } else {
            super.channelReadComplete(context);
        }
    }

    @Override
    public void read(ChannelHandlerContext context) throws Exception {
        if (engine().isInboundDone()) {
            context.flush();
        }
        super.read(context);
    }

    private ByteBuf wholeRecords(ByteBufAllocator allocator, ByteBuf received) {
        int bytes = incomplete.readableBytes() + received.readableBytes();
        // During the handshake records may have to wait for another thread.
        ByteBuf records = handshakeFuture().isSuccess() ? allocator.heapBuffer(bytes) : allocator.directBuffer(bytes);
        records.writeBytes(incomplete).writeBytes(received);
        releaseIncomplete();
        int end = 0;
        while (end < bytes && recordBytes(records, end) <= bytes - end) {
            end += recordBytes(records, end);
        }
        if (end < bytes) {
            incomplete = allocator.directBuffer(bytes - end).writeBytes(records, end, bytes - end);
        }
        return records.writerIndex(end);
    }

    /** The least size of the record at an index. Bytes that are no record count as a whole one, which Netty then rejects. */
    private static int recordBytes(ByteBuf buffer, int index) {
        int available = buffer.writerIndex() - index;
        if (available < HEADER_BYTES) {
            return HEADER_BYTES;
        }
        int type = buffer.getByte(index);
        return type < TYPE_MIN || type > TYPE_MAX ? available : HEADER_BYTES + buffer.getUnsignedShort(index + LENGTH);
    }

    private void releaseIncomplete() {
        incomplete.release();
        incomplete = Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        releaseIncomplete();
        super.handlerRemoved0(context);
    }
}
