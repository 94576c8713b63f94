package io.millrace.quorum.ratis.peer;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Connects this peer with all others. Thread-safe. Only {@link #listen} and {@link #close} block. */
public final class PeerNetwork implements Closeable {
    private final PeerSettings settings;
    private final PositionCheck positions;
    private final PeerServer server;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();
    private final Set<String> withUpdatedAddress = ConcurrentHashMap.newKeySet();
    private volatile Runnable onDisconnect = () -> {};
    private volatile boolean closed;

    /** Handles requests of other peers. */
    public interface Handler {
        /** Called in the order of the peer's requests. Must not block. If the future fails, the peer receives the exception's text. */
        CompletableFuture<byte[]> handle(String from, byte kind, byte[] body);
    }

    /** Detects peers whose storage has lost confirmed entries. */
    public interface PositionCheck {
        /** Position of this peer's storage. */
        PeerPosition own();

        /** The position that another peer is known to have confirmed. Its storage must have reached it. */
        PeerPosition confirmed(String peer);

        /** Decides about the position that a peer has stated, given an earlier result of {@link #confirmed}. */
        PositionVerdict judge(String peer, PeerPosition stated, PeerPosition confirmed);

        /** Called when another peer has rejected this one's handshake. */
        void rejectedBy(String peer, HandshakeRejection rejection);
    }

    public PeerNetwork(PeerSettings settings, PositionCheck positions, Handler handler) {
        this.settings = settings;
        this.positions = positions;
        server = new PeerServer(settings, positions, handler, this::disconnected);
    }

    /** Sets what is called when a connection to or from a peer has ended, which is the first sign that the peer has stopped. It must not block. */
    public void onDisconnect(Runnable listener) {
        onDisconnect = listener;
    }

    private void disconnected() {
        onDisconnect.run();
    }

    /** Starts to accept connections, and returns the address. */
    public InetSocketAddress listen() throws IOException {
        return server.listen();
    }

    /**
     * Sets the address that the Raft configuration has for a peer. The configuration does not change when a broker moves, so the address is
     * ignored after {@link #updateAddress}.
     */
    public void setConfiguredAddress(String peer, String address) {
        if (!withUpdatedAddress.contains(peer)) {
            setAddress(peer, address);
        }
    }

    /** Sets the address of a peer unless one is known. */
    public void addAddress(String peer, String address) {
        if (!links.containsKey(peer)) {
            setAddress(peer, address);
        }
    }

    /** Sets the current address of a peer. Closes a connection to another address. */
    public void updateAddress(String peer, String address) {
        withUpdatedAddress.add(peer);
        setAddress(peer, address);
    }

    private void setAddress(String peer, String address) {
        links.computeIfAbsent(peer, id -> new PeerLink(settings, positions, id, this::disconnected))
                .setAddress(address);
        if (closed) {
            close();
        }
    }

    /**
     * The {@link System#nanoTime} since which connections to a peer are refused, which means that its process has ended. Empty if they are not
     * refused, or there was no attempt. Starts one if a connection has been lost.
     */
    public OptionalLong refusedSince(String peer) {
        PeerLink link = links.get(peer);
        return link == null ? OptionalLong.empty() : link.refusedSince();
    }

    /** Whether a peer refuses connections, and has none to this broker either, as it would with just a wrong address. May start to connect. */
    public boolean hasStopped(String peer) {
        return !isConnectedFrom(peer)
                && !isConnected(peer)
                && refusedSince(peer).isPresent();
    }

    /** Whether there is a connection to a peer, after a successful handshake. If not, starts to connect. */
    public boolean isConnected(String peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isConnected();
    }

    /** Whether a peer has connected to this one. */
    public boolean isConnectedFrom(String peer) {
        return server.isConnectedFrom(peer);
    }

    /** Closes the connection to a peer, which ends its threads. The next request opens another. */
    public void release(String peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.release();
        }
    }

    /** Sends a request. The future fails with an IOException if the peer cannot be reached, fails or does not respond in time. */
    public CompletableFuture<byte[]> call(String peer, byte kind, byte[] body, Duration timeout) {
        PeerLink link = links.get(peer);
        if (link == null) {
            return CompletableFuture.failedFuture(new IOException("The address of peer " + peer + " is unknown"));
        }
        return link.call(kind, body, timeout);
    }

    @Override
    public void close() {
        closed = true;
        server.close();
        links.values().forEach(PeerLink::close);
    }
}
