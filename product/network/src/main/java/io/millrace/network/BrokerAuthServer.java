package io.millrace.network;

import io.millrace.broker.audit.AuditLog;
import io.millrace.network.stats.CloseReason;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterKey.End;
import io.millrace.security.tls.BrokerTls;
import io.millrace.security.tls.ListenerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the other end of a TLS connection: a client by its certificate, if it has one, and a broker by its proof
 * of the cluster key, which it sends first. Nothing reaches the {@link Connection} before that. Owned by the event
 * loop.
 */
final class BrokerAuthServer extends ChannelInboundHandlerAdapter {
    private static final long PROOF_TIMEOUT_MS = 5_000;

    private final ListenerTls clients;
    private final BrokerTls brokers;
    private final Connection connection;
    private final Runnable onIdentified;
    private final ByteBuf proof = Unpooled.buffer(BrokerTls.GREETING_BYTES, BrokerTls.GREETING_BYTES);
    private @Nullable Handshake handshake;

    /**
     * @param isBroker whether the other end has asked for the server name of brokers, and has to prove that it is one
     */
    private record Handshake(SslHandler tls, boolean isBroker) {}

    /** @param onIdentified called when the other end is known */
    BrokerAuthServer(ListenerTls clients, BrokerTls brokers, Connection connection, Runnable onIdentified) {
        this.clients = clients;
        this.brokers = brokers;
        this.connection = connection;
        this.onIdentified = onIdentified;
    }

    void handshakeStarted(SslHandler tls, boolean isBroker) {
        handshake = new Handshake(tls, isBroker);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws IOException {
        Handshake present = handshake;
        if (present != null && event instanceof SslHandshakeCompletionEvent completed && completed.isSuccess()) {
            if (present.isBroker) {
                var _ = context.executor()
                        .schedule(() -> closeWithoutProof(context), PROOF_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            } else {
                identified(
                        context, new Peer(clients.principal(present.tls.engine().getSession()), false));
            }
        }
        if (event instanceof SslHandshakeCompletionEvent ended && ended.cause() instanceof SSLException) {
            CloseReason.AUTHENTICATION.mark(context.channel());
        }
        context.fireUserEventTriggered(event);
    }

    private void closeWithoutProof(ChannelHandlerContext context) {
        if (!context.isRemoved()) {
            close(context, "a broker has not proved in time that it knows the cluster key");
        }
    }

    /**
     * Receives a broker's proof. A client's bytes do not arrive here, because this handler is removed after a client's
     * handshake.
     */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        ByteBuf received = (ByteBuf) message;
        Handshake present = handshake;
        if (present == null || !present.isBroker || !context.channel().isOpen()) {
            received.release();
            return;
        }
        received.readBytes(proof, Math.min(proof.writableBytes(), received.readableBytes()));
        if (proof.isWritable()) {
            received.release();
            return;
        }
        SSLSession session = present.tls.engine().getSession();
        Optional<ClusterKey> key = brokers.provenKey(proof.array(), End.CLIENT, session);
        if (key.isPresent()) {
            var _ = context.writeAndFlush(Unpooled.wrappedBuffer(BrokerTls.answer(key.get(), session)));
            identified(context, Peer.BROKER);
            KeyedChannels.closeWithKey(brokers, key.get(), context.channel());
            context.fireChannelRead(received);
        } else {
            received.release();
            if (Arrays.equals(proof.array(), BrokerTls.callOfMember())) {
                connection.listener().brokers().calledWithoutProof(connection.clientAddress());
            }
            close(context, "a broker does not know the cluster key");
        }
    }

    private void identified(ChannelHandlerContext context, Peer peer) {
        onIdentified.run();
        connection.identified(peer);
        context.pipeline().remove(this);
    }

    private static void close(ChannelHandlerContext context, String reason) {
        TlsListener.REFUSALS.info(
                "Closed a connection from {}: {}", context.channel().remoteAddress(), reason);
        if (context.channel().remoteAddress() instanceof InetSocketAddress address) {
            AuditLog.handshakeFailed(address.getAddress(), reason);
        }
        CloseReason.AUTHENTICATION.mark(context.channel());
        var _ = context.close();
    }

    /** Logs no details of what was received: without TLS that may be a client's password. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        close(
                context,
                cause instanceof NotSslRecordException
                        ? "it does not use TLS, which this listener requires"
                        : "the TLS handshake failed: " + cause.getMessage());
    }
}
