package io.millrace.quorum.ratis.peer;

import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections of other peers, and passes their requests to the handler. Thread-safe. */
final class PeerServer {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    /** Far more than a cluster has brokers. */
    private static final int MAX_CONNECTIONS = 1024;

    private final PeerSettings settings;
    private final PeerNetwork.PositionCheck positions;
    private final PeerNetwork.Handler handler;
    private final Runnable onDisconnect;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> connectionsByPeer = new ConcurrentHashMap<>();
    private final Executor readers = new BlockingPool("peer-read", BlockingPool.MANY_TASKS);
    private volatile @Nullable ServerSocket listener;
    private volatile boolean closed;

    PeerServer(
            PeerSettings settings,
            PeerNetwork.PositionCheck positions,
            PeerNetwork.Handler handler,
            Runnable onDisconnect) {
        this.onDisconnect = onDisconnect;
        this.settings = settings;
        this.positions = positions;
        this.handler = handler;
    }

    InetSocketAddress listen() throws IOException {
        ServerSocket server = settings.serverSockets().get();
        try {
            server.setReuseAddress(true);
            server.bind(settings.listen());
        } catch (IOException e) {
            server.close();
            throw new IOException("Cannot listen for other brokers at " + settings.listen() + ": " + e.getMessage(), e);
        }
        listener = server;
        Thread.ofPlatform().daemon().name("peers-accept").start(() -> accept(server));
        return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }

    boolean isConnectedFrom(String peer) {
        return connectionsByPeer.containsKey(peer);
    }

    void close() {
        closed = true;
        ServerSocket server = listener;
        if (server != null) {
            try {
                server.close();
            } catch (IOException e) {
                LOG.debug("Cannot close {}", server, e);
            }
        }
        sockets.forEach(PeerServer::close);
    }

    private void accept(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                if (sockets.size() >= MAX_CONNECTIONS || closed) {
                    close(socket);
                } else {
                    sockets.add(socket);
                    Thread.ofPlatform().daemon().name("peer-handshake").start(() -> shakeHands(socket));
                }
            } catch (IOException e) {
                if (!server.isClosed()) {
                    LOG.warn("Cannot accept a connection of another broker", e);
                }
            }
        }
    }

    private void shakeHands(Socket socket) {
        boolean isAccepted = false;
        try {
            socket.setSoTimeout(Math.toIntExact(settings.connectTimeout().toMillis()));
            FrameConnection frames = new FrameConnection(socket);
            Handshake other = Handshake.read(frames.in());
            check(frames, other);
            isAccepted = true;
            new Handshake(settings.cluster(), settings.self(), other.from(), positions.own()).write(frames.out());
            socket.setSoTimeout(0);
            serve(other.from(), socket, frames);
        } catch (IOException e) {
            if (isAccepted) {
                LOG.debug("{} has not waited for the handshake, as happens while this broker starts", socket, e);
            } else {
                LOG.info("Rejected a connection from {}: {}", socket.getRemoteSocketAddress(), reason(e));
            }
            sockets.remove(socket);
            close(socket);
        }
        if (closed) {
            close(socket);
        }
    }

    /** The other peer sends no frame before it has the response to its handshake, so the buffers of the handshake are empty. */
    private void serve(String peer, Socket socket, FrameConnection frames) {
        connectionsByPeer.merge(peer, 1, Integer::sum);
        if (socket instanceof SignallingSocket signalling) {
            PooledConnection pooled = new PooledConnection(signalling, readers);
            pooled.start(new ServedPeer(peer, socket, pooled::send));
        } else {
            frames.start("peer-" + peer + "-served", new ServedPeer(peer, socket, frames::send));
        }
    }

    /** Only the other peer knows whether it is outdated: it may have confirmed further entries since it stated its position. */
    private static String reason(IOException failure) {
        return failure instanceof HandshakeRejectedException rejected
                        && rejected.rejection().kind() == HandshakeRejection.Kind.OUTDATED
                ? "it has stated less metadata than it has confirmed. If the rest arrived during the handshake, it connects"
                        + " again. Otherwise its data directory is an older copy, and it stops unless a majority follows it"
                : String.valueOf(failure.getMessage());
    }

    private void check(FrameConnection frames, Handshake other) throws IOException {
        try {
            HandshakePolicy.check(settings, positions, positions.confirmed(other.from()), other, "");
        } catch (HandshakeRejectedException e) {
            Handshake.reject(frames.out(), e.rejection());
            throw e;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Cannot close {}", socket, e);
        }
    }

    /** Handles the requests on one connection. */
    private final class ServedPeer implements FrameConnection.Receiver {
        private final String peer;
        private final Socket socket;
        private final Consumer<Frame> responses;

        ServedPeer(String peer, Socket socket, Consumer<Frame> responses) {
            this.peer = peer;
            this.socket = socket;
            this.responses = responses;
        }

        @Override
        public void received(Frame request) {
            if (!settings.filter().passes(peer, settings.self())) {
                return;
            }
            var _ = handler.handle(peer, request.kind(), request.body())
                    .whenComplete((response, failure) -> respond(request.id(), response, failure));
        }

        private void respond(long id, byte @Nullable [] response, @Nullable Throwable failure) {
            Frame frame = response != null
                    ? new Frame(Frame.RESPONSE, id, response)
                    : new Frame(Frame.FAILURE, id, String.valueOf(failure).getBytes(StandardCharsets.UTF_8));
            responses.accept(frame);
        }

        @Override
        public void closed(IOException cause) {
            connectionsByPeer.computeIfPresent(peer, (id, count) -> count == 1 ? null : count - 1);
            sockets.remove(socket);
            onDisconnect.run();
        }
    }
}
