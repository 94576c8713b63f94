package io.millrace.server;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.console.ConsoleServer;
import io.millrace.console.gateway.ConsoleSources;
import io.millrace.http.HttpBudgets;
import io.millrace.http.HttpLimits;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpPort;
import io.millrace.http.ProxySettings;
import io.millrace.http.RequestGuard;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.lag.LeaderLogs;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.network.user.QuotaWaits;
import io.millrace.network.user.UserRequests;
import io.millrace.registry.http.RegistryService;
import io.millrace.rest.RestSources;
import io.millrace.rest.routes.RouteTable;
import io.millrace.security.oidc.OidcClient;
import io.millrace.security.tls.ListenerTls;
import io.millrace.server.StartupStages.Brokers;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.StartupStages.Network;
import io.millrace.server.StartupStages.Storage;
import io.millrace.server.dependency.Dependencies;
import io.millrace.server.settings.ConsoleRegistrySettings;
import io.millrace.server.settings.NetworkSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the HTTP ports of the console, the schema registry and the HTTP API. */
record HttpSetup(
        BrokerConfig config,
        RegistrySetup registry,
        HttpBudgets budgets,
        Dependencies dependencies,
        OpenedResources opened) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpSetup.class);

    private static final int CONNECTIONS_MIN = 32;

    /** Without {@code console.listen}, the brokers of one machine take the ports from 9080 to 9089. */
    private static final int FOLLOWING_CONSOLE_PORTS = 9;

    /**
     * The ports that serve the HTTP API.
     *
     * @param console empty if it is off
     * @param own that of {@code http.listen}
     */
    record Ports(Optional<ConsoleServer> console, Optional<InetSocketAddress> own, RouteTable routes) {
        /** Completes with the address of the web console, if its port is open. */
        CompletableFuture<Optional<InetSocketAddress>> consoleAddress() {
            return console.map(ConsoleServer::address).orElse(CompletableFuture.completedFuture(Optional.empty()));
        }
    }

    /** Streams leave a sixteenth of the descriptors to other clients. */
    static HttpBudgets budgets(Network network, Storage storage) {
        int descriptors = storage.descriptors();
        return HttpBudgets.of(
                descriptors - descriptors / 16,
                change -> network.server().addHttpConnections(change, descriptors) - descriptors / 16);
    }

    void startRegistry() throws IOException {
        if (config.registry().isPresent()) {
            registry.listen(config.registry().get());
        }
    }

    Ports start(
            Network network,
            Metadata metadata,
            Storage storage,
            Brokers brokers,
            RequestDispatcher dispatcher,
            OperationDispatcher operations,
            ClusterActivity activity)
            throws IOException {

        var broker = new UserRequests.Broker(
                metadata.brokerId(),
                config.listeners().getFirst().name(),
                network.server(),
                dispatcher,
                operations,
                brokers.connections(),
                new QuotaWaits());
        var leaders = new LeaderLogs(metadata.log()::image, storage.logDirs().replicas(), activity.requests());
        var routes = new RouteTable(new RestSources(
                broker,
                metadata.log(),
                registry.router()::transport,
                topic -> storage.topicSettings().settings(metadata.log().image(), topic),
                () -> metadata.config()
                        .brokerValues(metadata.log().image())
                        .bool(BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE),
                config.rest()));
        int descriptors = storage.descriptors();
        var shared = new Shared(
                network.listeners().firstSecurity().tls(), routes, budgets, Math.max(CONNECTIONS_MIN, descriptors / 4));
        Optional<InetSocketAddress> own = config.http().isEmpty()
                ? Optional.empty()
                : Optional.of(startApi(config.http().get(), shared));
        if (config.console().isEmpty()) {
            return new Ports(Optional.empty(), own, routes);
        }
        var sources = new ConsoleSources(
                broker,
                metadata.log(),
                metadata.config(),
                leaders,
                activity,
                metadata.node()::controllerId,
                registry.router()::transport,
                ConsoleRegistrySettings.transport(config.values()).map(transport -> opened.add(transport)));
        sources.externalRegistry()
                .ifPresent(external ->
                        dependencies.addRegistry(config.values().string(BrokerConfigs.CONSOLE_REGISTRY_URL), external));
        return new Ports(Optional.of(startConsole(config.console().get(), shared, sources)), own, routes);
    }

    private record Shared(@Nullable ListenerTls tls, RouteTable routes, HttpBudgets budgets, int connectionsMax) {
        HttpPort port(String name, InetSocketAddress address, int eventLoops) {
            return new HttpPort(name, address, HttpLimits.of(address).atMost(connectionsMax), eventLoops, budgets);
        }
    }

    private InetSocketAddress startApi(ListenerConfig address, Shared shared) throws IOException {
        var guard = new RequestGuard(
                address.host(),
                shared.tls() != null,
                new ProxySettings(null, config.consoleProxy().allowed()));
        HttpPort port = opened.add(shared.port("http", address.address(), NetworkSettings.eventLoops(config.values())));
        try {
            return port.listen(
                    shared.tls(), shared.routes().service(guard, registry.http().logins()));
        } catch (IOException e) {
            throw new IOException(
                    "Cannot listen on " + address.hostAndPort() + " for the HTTP API. Set http.listen to a free port",
                    e);
        }
    }

    private ConsoleServer startConsole(ListenerConfig address, Shared shared, ConsoleSources sources)
            throws IOException {
        if (!config.hasConsolePages()) {
            LOG.info(
                    "The web console is off: its login needs SCRAM or PLAIN in sasl.enabled.mechanisms, or oidc.issuer");
        }
        var guard = new RequestGuard(address.host(), shared.tls() != null, config.consoleProxy());
        HttpPort port = shared.port("console", address.address(), 1);
        if (!config.properties().values().containsKey(BrokerConfigs.CONSOLE_LISTEN)) {
            port.allowFollowingPorts(FOLLOWING_CONSOLE_PORTS);
        }
        HttpLogins logins = registry.http().logins();
        ConsoleServer console = opened.add(new ConsoleServer(
                port,
                guard,
                sources,
                shared.tls(),
                logins,
                new RegistryService(registry.http(), guard),
                shared.routes().service(guard, logins)));
        Optional<OidcClient> provider = Optional.empty();
        if (config.consoleSignOn().isPresent()) { // a method reference would load the library in every broker
            provider = Optional.of(new OidcClient(config.consoleSignOn().get()));
            dependencies.addSignOn(provider.get());
        }
        console.start(config.hasConsolePages(), provider);
        return console;
    }
}
