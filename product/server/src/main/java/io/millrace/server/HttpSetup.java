package io.millrace.server;

import io.millrace.broker.activity.ClusterActivity;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.console.ConsoleServer;
import io.millrace.console.gateway.ConsoleSources;
import io.millrace.http.HttpLimits;
import io.millrace.http.RequestGuard;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.registry.http.RegistryService;
import io.millrace.security.tls.ListenerTls;
import io.millrace.server.StartupStages.Brokers;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.StartupStages.Network;
import io.millrace.server.StartupStages.Storage;
import io.millrace.server.settings.ConsoleRegistrySettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the HTTP ports of the console and the schema registry. */
record HttpSetup(BrokerConfig config, RegistrySetup registry, OpenedResources opened) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpSetup.class);

    void startRegistry() throws IOException {
        if (config.registry().isPresent()) {
            registry.listen(config.registry().get());
        }
    }

    CompletableFuture<Optional<InetSocketAddress>> startConsole(
            Network network,
            Metadata metadata,
            Storage storage,
            Brokers brokers,
            RequestDispatcher dispatcher,
            OperationDispatcher operations,
            ClusterActivity activity)
            throws IOException {
        if (config.console().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ListenerConfig first = config.listeners().getFirst();
        if (!config.hasConsolePages()) {
            LOG.info("The web console is off: its login needs SCRAM or PLAIN in sasl.enabled.mechanisms");
        }
        ListenerConfig address = config.console().get();
        LeaderLogs leaders =
                new LeaderLogs(metadata.log()::image, storage.logDirs().replicas(), activity.requests());
        ConsoleSources sources = new ConsoleSources(
                metadata.brokerId(),
                first.name(),
                metadata.log(),
                metadata.config(),
                network.server(),
                dispatcher,
                operations,
                brokers.connections(),
                leaders,
                activity,
                metadata.node()::controllerId,
                registry.router()::transport,
                ConsoleRegistrySettings.transport(EffectiveConfig.staticValues(config.properties()))
                        .map(transport -> opened.add(transport)));
        ListenerTls tls = network.listeners().firstSecurity().tls();
        RequestGuard guard = new RequestGuard(address.host(), tls != null, config.consoleProxy());
        RegistryService schemas = new RegistryService(registry.http(), guard, HttpLimits.of(address.address()));
        ConsoleServer console = opened.add(new ConsoleServer(
                address.address(), guard, sources, tls, registry.http().logins(), schemas));
        console.start(config.hasConsolePages());
        return console.address();
    }
}
