package io.millrace.network;

import io.millrace.broker.api.ClientSoftware;
import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.network.ConnectionState.Client;
import io.millrace.network.ConnectionState.Closed;
import io.millrace.network.ConnectionState.Draining;
import io.millrace.network.ConnectionState.HandedOver;
import io.millrace.network.ConnectionState.Unidentified;
import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.SendBuffer;
import io.millrace.network.limit.ChannelSlot;
import io.millrace.network.limit.RateLimitedLogger;
import io.millrace.network.stats.CloseReason;
import io.millrace.network.stats.ConnectionUsage;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.RequestHeader;
import io.millrace.quorum.ratis.peer.Handshake;
import io.millrace.security.BrokerKey;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.Requester;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to the client port. {@link RequestIntake} reads its requests, {@link ResponseQueue} sends the
 * responses. This class decides what they do in each {@link ConnectionState}, and when the connection is closed.
 * Connections of other brokers are recognised by their first bytes and handed over.
 *
 * <p>Owned by the channel's event loop, except for the methods marked as safe for any thread.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final RateLimitedLogger CLOSES = new RateLimitedLogger(LOG);
    /** A login may be that of an administrator. {@link SaslListener} limits their number and size. */
    private static final Requester LOGINS = new Requester("The logins", true);

    private final Listener listener;
    private final Channel channel;
    private final InetAddress clientAddress;
    private final FrameReader reader;
    private final ConnectionThrottle throttle;
    private final ResponseQueue responses;
    private final SendBuffer sendBuffer;
    private final ConnectionUsage usage;
    private final RequestIntake requests;
    /** Null at listeners without SASL. */
    private final @Nullable SaslLogin login;

    private final AtomicBoolean wakeUpScheduled = new AtomicBoolean();
    private volatile ConnectionState state = new Unidentified();
    private volatile Peer peer;
    private volatile ClientAccess access;
    /** The proof of a broker, until it is valid; null for other connections. */
    private @Nullable BrokerKeyServer brokerProof;

    private volatile ClientSoftware software = ClientSoftware.UNKNOWN;
    private volatile long lastProgressNanos = System.nanoTime();
    private long lastSendProgress;
    /** Whether the client has logged in at the limit of connections, and has no place yet. */
    private boolean awaitsPlace;

    Connection(Listener listener, Channel channel, InetAddress clientAddress, FrameReader reader) {
        this.listener = listener;
        this.channel = channel;
        this.clientAddress = clientAddress;
        this.reader = reader;
        this.sendBuffer = new SendBuffer(channel, listener.config().sendBufferBytes());
        this.usage = new ConnectionUsage(listener.stats().clients());
        this.throttle = new ConnectionThrottle(listener.quotas(), channel.eventLoop(), this::writeResponses);
        this.responses = new ResponseQueue(listener, channel, clientAddress, throttle, this::writeResponses);

        this.peer = listener.sasl() == null ? Peer.ANONYMOUS : Peer.UNAUTHENTICATED;
        this.access = access(peer);
        this.requests = new RequestIntake(this, listener, channel, reader, responses, requester());
        this.login = listener.sasl() == null ? null : new SaslLogin(listener.sasl(), this, channel);
    }

    // ---- safe for any thread

    InetAddress clientAddress() {
        return clientAddress;
    }

    /** 0 if the connection is closed already. */
    int clientPort() {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
    }

    ClientSoftware software() {
        return software;
    }

    void identify(ClientSoftware named) {
        software = named;
    }

    Listener listener() {
        return listener;
    }

    Peer peer() {
        return peer;
    }

    /** Whether the other end may act as a broker. Without TLS it cannot prove that it is one, so this takes a permission. */
    boolean mayBeBroker() {
        // A starting broker gets the ACLs from the other brokers, and serves no client until then.
        BrokerKey key = listener.brokers().key();
        boolean acceptsAll = !listener.authorizer().hasAcls() && (key == null || !key.isRequired());
        return peer.mayBeBroker() && (acceptsAll || access.allowsOnCluster(AclOperation.CLUSTER_ACTION));
    }

    @Nullable
    SaslLogin login() {
        return login;
    }

    String id() {
        return channel.id().asShortText();
    }

    ConnectionState state() {
        return state;
    }

    boolean isOpen() {
        return state.isOpen();
    }

    long lastProgressNanos() {
        return lastProgressNanos;
    }

    ScheduledExecutorService eventLoop() {
        return channel.eventLoop();
    }

    Executor writes() {
        return requests.writes();
    }

    ConnectionUsage usage() {
        return usage;
    }

    ConnectionThrottle throttle() {
        return throttle;
    }

    /** Sends a response when its turn comes, now that its handler has completed. */
    void completed(InFlightRequest request) {
        if (!channel.eventLoop().inEventLoop()) {
            if (!wakeUp()) {
                request.discardResponse();
            }
        } else if (!requests.isHandling() || !isOpen()) {
            writeResponses();
        }
    }

    /** Returns the memory of a request whose bytes are no longer needed. */
    void requestReleased(int bytes, RequestIntake.Accounts charged) {
        requests.released(bytes, charged);
    }

    /** Makes the event loop write responses and continue reading. Returns false if it has stopped. */
    boolean wakeUp() {
        if (wakeUpScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(() -> {
                    wakeUpScheduled.set(false);
                    writeResponses();
                });
            } catch (RejectedExecutionException stopped) {
                wakeUpScheduled.set(false);
                return false;
            }
        }
        return true;
    }

    // ---- requests

    /** Sets the identity of the other end. */
    void identified(Peer identified) {
        peer = identified;
        access = access(identified);
        updateOwner();
        if (identified.equals(Peer.BROKER)) {
            ChannelSlot.of(channel).provedBroker();
        }
        if (login != null && identified.mayBeBroker()) {
            login.cancelTimeout();
        }
    }

    /** Charges further requests, and the connection itself, to its present user. */
    void updateOwner() {
        Requester owner = requester();
        requests.chargeTo(owner);
        if (!awaitsLogin()) {
            ChannelSlot.of(channel).setOwner(owner);
        }
    }

    private Requester requester() {
        return awaitsLogin() ? LOGINS : Requester.of(access);
    }

    private boolean awaitsLogin() {
        return listener.sasl() != null && peer.equals(Peer.UNAUTHENTICATED);
    }

    /** What the sender of a request may do. Connections usually have one client id. Called on the event loop. */
    ClientAccess access(String clientId) {
        verifyBrokerProof();
        ClientAccess present = access.withClientId(clientId);
        access = present;
        return present;
    }

    /** The user in whose name a request is sent. Null unless the other end has proved that it is a broker of this cluster. */
    @Nullable
    ForwardedUser forwardedUser(RequestHeader header) {
        String user = header.forwardedUser();
        return user != null && peer.equals(Peer.BROKER) ? ForwardedUser.parse(user, header.forwardedClaims()) : null;
    }

    ClientAccess access(ForwardedUser user) {
        return new ClientAccess(
                        listener.authorizer(), user.principal(), user.address().getHostAddress())
                .withClientId(user.clientId());
    }

    private ClientAccess access(Peer client) {
        return client.equals(Peer.BROKER)
                ? ClientAccess.UNRESTRICTED
                : new ClientAccess(listener.authorizer(), client.principal(), clientAddress.getHostAddress());
    }

    /** Handles further requests with the given service, or closes the connection if there is none. */
    void serve(@Nullable RequestService service, int requestBytesMax) {
        reader.limitFrames(requestBytesMax);
        if (service == null) {
            close();
        } else {
            state = state.withService(service);
        }
    }

    /** Handles all requests that the broker supports, as soon as the connection has a place. */
    void serveAll() {
        serve(listener.service().get(), listener.config().requestBytesMax());
        ChannelSlot slot = ChannelSlot.of(channel);
        awaitsPlace = !slot.isClient() && !slot.tryServe(this::resumeClient);
    }

    boolean awaitsPlace() {
        return awaitsPlace;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        listener.traffic().received(reader.received((ByteBuf) message));
        if (state instanceof Unidentified && !isProofAwaited(reader.buffered())) {
            identify(reader.buffered());
        }
        if (state instanceof Client) {
            requests.handleReceived();
        }
    }

    /** Whether the other end is about to prove that it is a broker. A client or a broker without the key does not try. */
    private boolean isProofAwaited(ByteBuf received) {
        BrokerKey key = listener.brokers().key();
        if (key != null && brokerProof == null && peer.equals(Peer.ANONYMOUS) && BrokerKeyServer.isOffered(received)) {
            brokerProof = BrokerKeyServer.accept(key, received, channel);
        }
        if (brokerProof != null && !brokerProof.receive(received)) {
            return true;
        }
        verifyBrokerProof();
        return false;
    }

    private void verifyBrokerProof() {
        if (brokerProof != null && brokerProof.isValid()) {
            brokerProof = null;
            identified(Peer.BROKER);
        }
    }

    private void identify(ByteBuf first) {
        int start = first.readerIndex();
        if (first.readableBytes() < Integer.BYTES) {
            return;
        }
        boolean isBroker = first.getInt(start) == PeerConnections.MAGIC;
        if (isBroker && first.readableBytes() < Long.BYTES) {
            return;
        }
        if (!isBroker) {
            serveClient();
        } else if (!mayBeBroker()) {
            if (first.getLong(start) == Handshake.MAGIC) {
                listener.brokers().calledWithoutProof(clientAddress);
            }
            CloseReason.AUTHENTICATION.mark(channel);
            AuditLog.handshakeFailed(clientAddress, "it has not proved that it is a broker");
            close("it uses the protocol of brokers, but "
                    + (peer.mayBeBroker()
                            ? "the cluster has ACLs, and it has not proved that it is a broker. Start it with --join-key-file"
                                    + " and a copy of this broker's meta/broker.key"
                            : "has not proved that it is one"));
        } else {
            handOver(first.getLong(start));
        }
    }

    private void resumeClient() {
        if (state instanceof Unidentified) {
            serveClient();
        } else if (state instanceof Client) {
            awaitsPlace = !ChannelSlot.of(channel).tryServe(this::resumeClient);
        } else {
            return;
        }
        requests.handleReceived();
        channel.pipeline().fireChannelReadComplete();
    }

    private void serveClient() {
        ChannelSlot slot = ChannelSlot.of(channel);
        boolean needsLogin = login != null && !peer.mayBeBroker();
        if (!(needsLogin && slot.mayLogInWithoutPlace()) && !slot.tryServe(this::resumeClient)) {
            return;
        }
        if (login == null || peer.mayBeBroker()) {
            serveAll();
        } else {
            login.serveAuthentication(listener.service().get());
        }
    }

    private void handOver(long magic) {
        ChannelSocket socket = new ChannelSocket(channel, reader.buffered().retain());
        end(new HandedOver());
        ChannelSlot.of(channel).setOwner(Requester.BROKERS);
        channel.pipeline().replace(this, "peer", socket.handler());
        listener.brokers().accepted(magic, socket);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (reader.takeProgress()) {
            lastProgressNanos = System.nanoTime();
        }
        requests.finishWrites();
        reader.trim(channel.alloc());
        writeResponses();
    }

    // ---- responses

    SendBuffer sendBuffer() {
        return sendBuffer;
    }

    private void writeResponses() {
        if (!isOpen()) {
            responses.discardCompleted();
            return;
        }
        try {
            responses.write();
        } catch (ConnectionClosedException requested) {
            close(requested.getMessage());
            return;
        } catch (RuntimeException failure) {
            LOG.error("Cannot write a response to {} (connection {})", clientAddress, id(), failure);
            close();
            return;
        }
        if (state instanceof Draining && responses.isEmpty()) {
            close();
        } else {
            requests.resume();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            lastProgressNanos = System.nanoTime();
            if (!requests.isHandling()) {
                wakeUp();
            }
        }
    }

    // ---- the end

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(new Closed());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            CloseReason.IO_ERROR.mark(channel);
            LOG.debug("Connection {} from {} failed: {}", id(), clientAddress, cause.toString());
        } else {
            LOG.error("Connection {} from {} failed", id(), clientAddress, cause);
        }
        close();
    }

    /** Closes the connection after an invalid request. */
    void rejected(InvalidRequestException invalid) {
        boolean unauthenticated = awaitsLogin();
        (unauthenticated ? CloseReason.AUTHENTICATION : CloseReason.INVALID_REQUEST).mark(channel);
        close(invalid.getMessage() + (unauthenticated ? "; the client has not authenticated" : ""));
    }

    private void close(@Nullable String reason) {
        CLOSES.info("Closed the connection from {}: {}", clientAddress, reason);
        close();
    }

    /** Closes the channel, also if it has been handed over. */
    void close() {
        CloseReason.BROKER.mark(channel);

        end(new Closed());
        var _ = channel.close();
    }

    /** Closes the connection unless it belongs to another broker. */
    void closeClient() {
        if (isOpen()) {
            close();
        }
    }

    /** Closes the connection when the responses to all accepted requests have been sent. */
    void drain() {
        if (state instanceof Client client) {
            state = new Draining(client.service());
            writeResponses();
        } else {
            close();
        }
    }

    private void end(ConnectionState last) {
        if (!isOpen()) {
            return;
        }
        state = last;
        if (login != null) {
            login.cancelTimeout();
        }
        throttle.stop();
        requests.release();
        responses.discard();
    }

    /**
     * Closes the connection if it has been idle for too long, if its user has been deleted, or if it holds memory that
     * others wait for and makes no progress. Bytes received or sent since the last call count as progress, and so
     * does waiting for memory.
     */
    void check(long nowNanos) {
        if (!isOpen()) {
            return;
        }
        if (state instanceof Client) {
            updateOwner(); // a change of ACLs can make the user an administrator
        }
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        long sendProgress =
                outbound == null ? 0 : 31L * outbound.size() + outbound.currentProgress() + responses.piecesSent();
        if (sendProgress != lastSendProgress || reader.isWaitingForMemory()) {
            lastSendProgress = sendProgress;
            lastProgressNanos = nowNanos;
        }
        long idleMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - lastProgressNanos);
        if (login != null && !login.isUserKnown()) {
            CloseReason.AUTHENTICATION.mark(channel);
            close("its user has been deleted");
        } else if (idleMs >= listener.config().connections().idleMsMax()) {
            CloseReason.IDLE.mark(channel);
            LOG.debug("Closed connection {} from {}: idle for {} ms", id(), clientAddress, idleMs);
            close();
        } else if (idleMs >= listener.config().connections().stalledMsMax()) {
            closeIfOthersWait(idleMs);
        }
    }

    private void closeIfOthersWait(long idleMs) {
        if (reader.delaysOthers()) {
            CloseReason.STALLED.mark(channel);
            close("it sent only a part of a request of " + reader.nextSize() + " bytes, then too little for " + idleMs
                    + " ms, while others wait for memory");
        } else if (responses.isSendingLarge() && listener.responseMemory().hasWaiters()) {
            CloseReason.STALLED.mark(channel);
            close("it has not read a large response for " + idleMs + " ms, while others wait for memory");
        }
    }
}
