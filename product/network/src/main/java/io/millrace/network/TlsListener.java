package io.millrace.network;

import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.TlsHandler;
import io.millrace.network.frame.TlsOutput;
import io.millrace.network.stats.CloseReason;
import io.millrace.security.tls.BrokerTls;
import io.millrace.security.tls.ListenerTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Sets up the connections of one TLS listener. A connection gets its TLS engine when its ClientHello is complete, and
 * has a few seconds for the handshake. All handshakes share two threads, so that many of them do not slow down
 * established connections.
 *
 * <pre>
 * ClientHelloReader -> TlsHandler -> BrokerAuthServer -> TlsInput -> Connection
 *                                 &lt;- TlsOutput &lt;-
 * </pre>
 */
public final class TlsListener {
    static final RateLimitedLogger REFUSALS = new RateLimitedLogger(LoggerFactory.getLogger(TlsListener.class));

    private static final long HANDSHAKE_MS_MAX = 10_000;
    /** Far above the size of any real ClientHello. */
    private static final int CLIENT_HELLO_BYTES_MAX = 16 << 10;
    /** Each connection takes about 50 KB during its handshake. */
    private static final int HANDSHAKES_MAX = 256;

    private static final int HANDSHAKE_THREADS = 2;

    private final ListenerTls clients;
    private final BrokerTls brokers;
    private final UnauthenticatedConnections unauthenticated =
            new UnauthenticatedConnections(HANDSHAKES_MAX, System::nanoTime);
    private final ThreadPoolExecutor handshakes = new ThreadPoolExecutor(
            HANDSHAKE_THREADS,
            HANDSHAKE_THREADS,
            HANDSHAKE_MS_MAX,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("tls", true));

    public TlsListener(ListenerTls clients, BrokerTls brokers) {
        this.clients = clients;
        this.brokers = brokers;
        handshakes.allowCoreThreadTimeOut(true);
    }

    public ListenerTls clients() {
        return clients;
    }

    /** Sets up the pipeline of a new connection, on its event loop. */
    void accepted(Channel channel, InetAddress address, FrameReader reader, Connection connection) {
        channel.pipeline()
                .addLast(new ClientHelloReader())
                .addLast(new BrokerAuthServer(clients, brokers, connection, () -> unauthenticated.remove(channel)))
                .addLast(new TlsOutput())
                .addLast(new TlsInput(reader))
                .addLast(connection);
        if (!unauthenticated.tryAdd(channel, address)) {
            REFUSALS.info("Refused a connection from {}: {}", address, "too many TLS handshakes at once");
            CloseReason.CONNECTION_LIMIT.mark(channel);
            var _ = channel.close();
        }
    }

    OptionalLong certificateExpiryMs() {
        return clients.expiryMs();
    }

    /** Reads the certificate files again if they have changed. Blocks on the disk. */
    void reloadCertificates() {
        clients.refresh();
    }

    /** Reads the server name (SNI) to tell brokers from clients: brokers are not asked for a certificate. */
    private final class ClientHelloReader extends AbstractSniHandler<Boolean> {
        ClientHelloReader() {
            super(CLIENT_HELLO_BYTES_MAX, HANDSHAKE_MS_MAX);
        }

        @Override
        protected Future<Boolean> lookup(ChannelHandlerContext context, @Nullable String serverName) {
            return context.executor().newSucceededFuture(BrokerTls.SERVER_NAME.equals(serverName));
        }

        @Override
        protected void onLookupComplete(
                ChannelHandlerContext context, @Nullable String serverName, Future<Boolean> lookup) {
            boolean isBroker = lookup.getNow();
            SslHandler tls = new TlsHandler(isBroker ? clients.forBroker() : clients.forClient(), handshakes);
            tls.setHandshakeTimeoutMillis(HANDSHAKE_MS_MAX);
            context.pipeline().get(BrokerAuthServer.class).handshakeStarted(tls, isBroker);
            context.pipeline().replace(this, "tls", tls);
        }
    }
}
