package io.millrace.network.peer;

import io.millrace.security.BrokerKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Proves to another broker, on a connection without TLS, that this one knows the key. Owned by the event loop. */
final class BrokerKeyClient extends ChannelInboundHandlerAdapter {
    private static final long TIMEOUT_MS = 10_000;

    private final UnaryOperator<byte[]> proof;
    private final CompletableFuture<Void> authenticated = new CompletableFuture<>();

    private BrokerKeyClient(UnaryOperator<byte[]> proof) {
        this.proof = proof;
    }

    /** Completes when the proof has been sent. If that fails, the channel is closed. */
    static CompletableFuture<Void> authenticate(UnaryOperator<byte[]> proof, Channel channel) {
        BrokerKeyClient client = new BrokerKeyClient(proof);
        channel.pipeline().addFirst(client);
        var _ = channel.writeAndFlush(Unpooled.copyLong(BrokerKey.MAGIC));
        var _ = channel.eventLoop().schedule(() -> client.fail(channel), TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return client.authenticated;
    }

    /** Receives the buffer of the connection's reader, which keeps the bytes that are not read here. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf received = (ByteBuf) message;
        if (received.readableBytes() < BrokerKey.CHALLENGE_BYTES) {
            received.release();
            return;
        }
        byte[] challenge = new byte[BrokerKey.CHALLENGE_BYTES];
        received.readBytes(challenge).release();
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(proof.apply(challenge)));
        context.pipeline().remove(this);
        authenticated.complete(null);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context.channel());
        context.fireChannelInactive();
    }

    private void fail(Channel channel) {
        if (authenticated.completeExceptionally(new IOException(
                "Cannot authenticate at the broker at " + channel.remoteAddress() + ": it sent no challenge"))) {
            var _ = channel.close();
        }
    }
}
