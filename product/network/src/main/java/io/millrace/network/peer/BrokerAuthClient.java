package io.millrace.network.peer;

import io.millrace.network.KeyedChannels;
import io.millrace.network.TlsInput;
import io.millrace.network.frame.TlsHandler;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterKey.End;
import io.millrace.security.tls.BrokerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates a TLS connection to another broker: after the handshake each end proves to the other that it knows the
 * cluster key. Owned by the event loop.
 */
final class BrokerAuthClient extends ChannelInboundHandlerAdapter {
    private static final long TIMEOUT_MS = 10_000;

    private final BrokerTls tls;
    private final SslHandler handler;
    private final CompletableFuture<Void> authenticated = new CompletableFuture<>();
    private final ByteBuf proof = Unpooled.buffer(BrokerTls.GREETING_BYTES, BrokerTls.GREETING_BYTES);
    private boolean encrypted;

    private BrokerAuthClient(BrokerTls tls, Executor handshakes) {
        this.tls = tls;
        this.handler = new TlsHandler(tls.engine(), handshakes);
        handler.setHandshakeTimeoutMillis(TIMEOUT_MS);
    }

    /**
     * Puts a connection behind TLS. Completes when both ends are authenticated. If that fails, the channel is closed.
     */
    static CompletableFuture<Void> authenticate(
            BrokerTls tls, Executor handshakes, Channel channel, BrokerConnection connection) {
        BrokerAuthClient client = new BrokerAuthClient(tls, handshakes);
        channel.pipeline()
                .addLast(client.handler)
                .addLast(client)
                .addLast(new TlsInput(connection.reader()))
                .addLast(connection);
        var _ = channel.eventLoop()
                .schedule(
                        () -> client.fail(
                                channel,
                                "it has not proved within " + TIMEOUT_MS + " ms that it knows the cluster key"),
                        TIMEOUT_MS,
                        TimeUnit.MILLISECONDS);
        return client.authenticated;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws IOException {
        if (event instanceof SslHandshakeCompletionEvent completed && completed.isSuccess()) {
            encrypted = true;
            var _ = context.writeAndFlush(
                    Unpooled.wrappedBuffer(tls.greeting(handler.engine().getSession())));
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        ByteBuf received = (ByteBuf) message;
        received.readBytes(proof, Math.min(proof.writableBytes(), received.readableBytes()));
        if (proof.isWritable()) {
            received.release();
            return;
        }
        Optional<ClusterKey> key =
                tls.provenKey(proof.array(), End.SERVER, handler.engine().getSession());
        if (key.isPresent()) {
            KeyedChannels.closeWithKey(tls, key.get(), context.channel());
            context.pipeline().remove(this);
            context.fireChannelRead(received);
            authenticated.complete(null);
        } else {
            received.release();
            fail(context.channel(), BrokerTls.OTHER_KEY);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        fail(context.channel(), BrokerTls.NO_TLS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context.channel(), encrypted ? BrokerTls.OTHER_KEY : BrokerTls.NO_TLS);
        context.fireChannelInactive();
    }

    private void fail(Channel channel, String reason) {
        if (authenticated.completeExceptionally(
                new IOException("Cannot connect to the broker at " + channel.remoteAddress() + ": " + reason))) {
            var _ = channel.close();
        }
    }
}
