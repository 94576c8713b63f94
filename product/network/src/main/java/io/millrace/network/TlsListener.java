package io.millrace.network;

import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.TlsHandler;
import io.millrace.network.frame.TlsOutput;
import io.millrace.network.limit.RateLimitedLogger;
import io.millrace.network.limit.UnauthenticatedConnections;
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
import javax.net.ssl.SSLException;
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
    private final boolean onlyForBrokers;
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
        this(clients, brokers, false);
    }

    private TlsListener(ListenerTls clients, BrokerTls brokers, boolean onlyForBrokers) {
        this.onlyForBrokers = onlyForBrokers;
        this.clients = clients;
        this.brokers = brokers;
        handshakes.allowCoreThreadTimeOut(true);
    }

    /** Lets brokers connect with TLS to a PLAINTEXT listener, which shows them the certificate of another one. */
    public static TlsListener onlyForBrokers(ListenerTls certificate, BrokerTls brokers) {
        return new TlsListener(certificate, brokers, true);
    }

    boolean isOnlyForBrokers() {
        return onlyForBrokers;
    }

    public ListenerTls clients() {
        return clients;
    }

    /** Adds the handlers of TLS before those of a new connection, on its event loop. */
    void accepted(Channel channel, InetAddress address, FrameReader reader, Connection connection) {
        channel.pipeline()
                .addFirst(
                        new ClientHelloReader(),
                        new BrokerAuthServer(clients, brokers, connection, () -> unauthenticated.remove(channel)),
                        new TlsOutput(),
                        new TlsInput(reader));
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
                ChannelHandlerContext context, @Nullable String serverName, Future<Boolean> lookup)
                throws SSLException {
            boolean isBroker = lookup.getNow();
            if (onlyForBrokers && !isBroker) {
                throw new SSLException("this listener is PLAINTEXT. Give the client the port of the listener with TLS");
            }
            SslHandler tls = new TlsHandler(isBroker ? clients.forBroker() : clients.forClient(), handshakes);
            tls.setHandshakeTimeoutMillis(HANDSHAKE_MS_MAX);
            context.pipeline().get(BrokerAuthServer.class).handshakeStarted(tls, isBroker);
            context.pipeline().replace(this, "tls", tls);
        }
    }
}
