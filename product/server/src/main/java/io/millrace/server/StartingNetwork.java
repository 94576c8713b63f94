package io.millrace.server;

import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The client port of a starting broker. Another thread loads Netty while the broker opens its data. Owned by one thread. */
final class StartingNetwork {
    private final BrokerListeners listeners;
    private final PeerConnectionRouter router;
    private final NetworkConfig config;
    private final Function<NetworkConfig, NetworkServer> newServer;
    private final CompletableFuture<Void> loaded = CompletableFuture.runAsync(
            NetworkServer::loadTransport,
            task -> Thread.ofPlatform().daemon().name("load-transport").start(task));

    private @Nullable NetworkServer server;

    StartingNetwork(
            BrokerListeners listeners,
            PeerConnectionRouter router,
            NetworkConfig config,
            Function<NetworkConfig, NetworkServer> newServer) {
        this.listeners = listeners;
        this.router = router;
        this.config = config;
        this.newServer = newServer;
    }

    /** They are opened when their addresses are needed. */
    BrokerListeners listeners() {
        return listeners;
    }

    PeerConnectionRouter router() {
        return router;
    }

    /** Called before any use of Netty. Its classes initialise each other, so two threads could deadlock in them. */
    void awaitNetty() {
        loaded.join();
    }

    int unopenedEventLoops() {
        return server == null ? config.eventLoops() : 0;
    }

    NetworkServer server() {
        if (server == null) {
            awaitNetty();
            server = newServer.apply(config);
        }
        return server;
    }
}
