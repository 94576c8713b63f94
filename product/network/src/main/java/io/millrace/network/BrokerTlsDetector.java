package io.millrace.network;

import io.millrace.network.frame.FrameAllocator;
import io.millrace.network.frame.FrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Puts a connection to a PLAINTEXT listener behind TLS if it starts with a handshake. A broker that has changed to TLS thus reaches the
 * others at the addresses that it knows already. Owned by the event loop.
 */
final class BrokerTlsDetector extends ChannelInboundHandlerAdapter {
    /** The type of a TLS record. A Kafka request that starts with this byte has more than 350 MB. */
    private static final byte HANDSHAKE = 0x16;

    private final FrameReader reader;
    private final FrameAllocator allocator;
    private final Runnable addTls;

    /** @param addTls adds the handlers of TLS to the pipeline */
    BrokerTlsDetector(FrameReader reader, FrameAllocator allocator, Runnable addTls) {
        this.reader = reader;
        this.allocator = allocator;
        this.addTls = addTls;
    }

    /** Receives the buffer of the connection's reader, with at least one byte. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf first = (ByteBuf) message;
        context.pipeline().remove(this);
        if (first.getByte(first.readerIndex()) != HANDSHAKE) {
            context.fireChannelRead(first);
            return;
        }
        ByteBuf hello = first.readBytes(first.readableBytes());
        var _ = reader.received(first);
        allocator.bypassReader();
        addTls.run();
        context.pipeline().fireChannelRead(hello);
    }
}
