package io.millrace.quorum.ratis.peer;

import io.millrace.system.HostAddresses;
import io.millrace.system.OsError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests to one peer. Connects on demand, on a thread of its own. Thread-safe. */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final Duration RETRY_PAUSE_AFTER_REJECTION = Duration.ofSeconds(1);

    private final PeerSettings settings;
    private final PeerNetwork.PositionCheck positions;
    private final String peer;
    private final Runnable onDisconnect;
    /** Guards everything below. */
    private final ReentrantLock lock = new ReentrantLock();

    private String address = "";
    private @Nullable CompletableFuture<PeerRequests> connection;
    private long retryAtNanos = System.nanoTime();
    private boolean closed;
    private String lastError = "";
    private OptionalLong refusedSince = OptionalLong.empty();

    PeerLink(PeerSettings settings, PeerNetwork.PositionCheck positions, String peer, Runnable onDisconnect) {
        this.onDisconnect = onDisconnect;
        this.settings = settings;
        this.positions = positions;
        this.peer = peer;
    }

    void setAddress(String newAddress) {
        lock.lock();
        try {
            if (!newAddress.equals(address)) {
                address = newAddress;
                disconnect();
            }
        } finally {
            lock.unlock();
        }
    }

    /** See {@link PeerNetwork#refusedSince}. */
    OptionalLong refusedSince() {
        lock.lock();
        try {
            // A lost connection is the first sign, and the next request may be half a second away.
            if (connection != null && refusedSince.isEmpty()) {
                var _ = connection();
            }
            return refusedSince;
        } finally {
            lock.unlock();
        }
    }

    private void setRefused(boolean isRefused) {
        lock.lock();
        try {
            if (!isRefused) {
                refusedSince = OptionalLong.empty();
            } else if (refusedSince.isEmpty()) {
                refusedSince = OptionalLong.of(System.nanoTime());
            }
        } finally {
            lock.unlock();
        }
    }

    CompletableFuture<byte[]> call(byte kind, byte[] body, Duration timeout) {
        if (!settings.filter().passes(settings.self(), peer)) {
            return CompletableFuture.failedFuture(new IOException("Frames to peer " + peer + " are filtered"));
        }
        return connection().thenCompose(requests -> requests.call(kind, body, timeout));
    }

    /** Starts to connect if there is no connection. */
    boolean isConnected() {
        CompletableFuture<PeerRequests> current = connection();
        return current.isDone()
                && !current.isCompletedExceptionally()
                && !current.resultNow().isClosed();
    }

    /** Closes the connection until the next request. */
    void release() {
        lock.lock();
        try {
            disconnect();
            refusedSince = OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            closed = true;
            disconnect();
        } finally {
            lock.unlock();
        }
    }

    private void disconnect() {
        if (connection != null) {
            var _ = connection.whenComplete((requests, failure) -> {
                if (requests != null) {
                    requests.close();
                }
            });
            connection = null;
        }
        retryAtNanos = System.nanoTime();
    }

    private CompletableFuture<PeerRequests> connection() {
        lock.lock();
        try {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException("This broker is shutting down"));
            }
            if (connection == null || needsReconnect(connection)) {
                connection = new CompletableFuture<>();
                connect(address, connection);
            }
            return connection;
        } finally {
            lock.unlock();
        }
    }

    /** Requests during the pause after a failed attempt fail with the error of that attempt. */
    private boolean needsReconnect(CompletableFuture<PeerRequests> current) {
        if (!current.isDone()) {
            return false;
        }
        return current.isCompletedExceptionally()
                ? System.nanoTime() - retryAtNanos >= 0
                : current.resultNow().isClosed();
    }

    private void connect(String target, CompletableFuture<PeerRequests> result) {
        Thread.ofPlatform().daemon().name("peer-" + peer + "-connect").start(() -> {
            try {
                result.complete(open(target));
                reportError("");
            } catch (IOException | RuntimeException e) {
                pause(e instanceof HandshakeRejectedException ? RETRY_PAUSE_AFTER_REJECTION : RETRY_PAUSE);
                String error = "Cannot connect to peer " + peer + " at " + target + ": "
                        + Objects.toString(e.getMessage(), e.getClass().getSimpleName());
                result.completeExceptionally(new IOException(error, e));
                reportError(error);
            }
        });
    }

    private void pause(Duration pause) {
        lock.lock();
        try {
            retryAtNanos = System.nanoTime() + pause.toNanos();
        } finally {
            lock.unlock();
        }
    }

    /** Logs an error once, not at each attempt. */
    private void reportError(String error) {
        lock.lock();
        try {
            if (!error.isEmpty() && !error.equals(lastError)) {
                LOG.warn("{}. Retrying", error);
            }
            lastError = error;
        } finally {
            lock.unlock();
        }
    }

    private PeerRequests open(String target) throws IOException {
        Socket socket = settings.clientSockets().get();
        try {
            int timeoutMs = Math.toIntExact(settings.connectTimeout().toMillis());
            connect(socket, resolve(target), timeoutMs);
            if (!settings.filter().passes(settings.self(), peer)) {
                throw new IOException("frames to it are filtered"); // also the handshake, which may reject this peer
            }
            socket.setSoTimeout(timeoutMs);
            FrameConnection frames = new FrameConnection(socket);
            shakeHands(frames);
            socket.setSoTimeout(0);
            PeerRequests requests = new PeerRequests(settings, peer, frames, onDisconnect);
            frames.start("peer-" + peer, requests);
            return requests;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Connections are refused if the host is up and the process has ended. A host that is down or unreachable does not respond. */
    private void connect(Socket socket, InetSocketAddress target, int timeoutMs) throws IOException {
        try {
            socket.connect(target, timeoutMs);
            setRefused(false);
        } catch (ConnectException e) {
            setRefused(OsError.of(e) == OsError.CONNECTION_REFUSED);
            throw e;
        } catch (IOException e) {
            setRefused(false);
            throw e;
        }
    }

    private void shakeHands(FrameConnection frames) throws IOException {
        // Before the peer states its position: afterwards it may confirm more.
        PeerPosition confirmed = positions.confirmed(peer);
        PeerPosition own = positions.own();
        new Handshake(settings.cluster(), settings.self(), peer, own).write(frames.out());
        HandshakePolicy.check(settings, positions, confirmed, readHandshake(frames, own), peer);
    }

    /** The leader goes on sending entries during a handshake, so a rejection of a position counts only if this peer is still there. */
    private Handshake readHandshake(FrameConnection frames, PeerPosition stated) throws IOException {
        try {
            return Handshake.read(frames.in());
        } catch (HandshakeRejectedException e) {
            if (e.rejection().kind() == HandshakeRejection.Kind.OUTDATED
                    && !positions.own().equals(stated)) {
                throw new IOException("This broker's metadata has changed during the handshake", e);
            }
            positions.rejectedBy(peer, e.rejection());
            throw e;
        }
    }

    private static InetSocketAddress resolve(String address) throws IOException {
        try {
            return HostAddresses.OF_PROCESS.resolve(address);
        } catch (IllegalArgumentException e) {
            throw new IOException("Invalid address \"" + address + "\": expected HOST:PORT", e);
        }
    }
}
