package io.millrace.server;

import io.millrace.admin.connector.ConnectorReports;
import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.broker.cluster.ClusterNode;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.http.HttpBudgets;
import io.millrace.insight.activity.BrokerActivity;
import io.millrace.insight.activity.BrokerTraffic;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.activity.MemoryRow;
import io.millrace.insight.lag.ConsumerLag;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.lag.GroupPositionReader;
import io.millrace.insight.lag.LeaderLogs;
import io.millrace.insight.tiering.BrokerTiering;
import io.millrace.insight.tiering.TieringSources;
import io.millrace.metadata.clock.ClockStatus;
import io.millrace.metadata.config.KeysWithoutEffect;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.monitoring.metrics.BrokerHealth;
import io.millrace.monitoring.metrics.BrokerMetrics;
import io.millrace.monitoring.metrics.MetricFamily;
import io.millrace.monitoring.metrics.RegistryMetrics;
import io.millrace.monitoring.metrics.export.MetricsServer;
import io.millrace.monitoring.metrics.export.OtlpExporter;
import io.millrace.monitoring.metrics.export.OtlpSettings;
import io.millrace.monitoring.telemetry.PushedMetrics;
import io.millrace.network.NetworkServer;
import io.millrace.protocol.BrokerRequests;
import io.millrace.server.dependency.Dependencies;
import io.millrace.server.settings.FileDescriptors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sets up the activity reports, and the metrics and health pages if they are configured. */
final class MonitoringSetup {
    private static final int DAMAGE_LINES_MAX = 100;
    private static final Duration LAG_TIME_OF_REPORTS = Duration.ofSeconds(2);
    /** No scrape waits for this time. */
    private static final Duration LAG_TIME_OF_METRICS = Duration.ofSeconds(10);

    private final BrokerConfig config;
    private final AdminApis.Components broker;
    private final NetworkServer network;
    private final OpenedResources opened;
    private final BrokerHealth health;
    private final CoordinatedGroups groups;
    private final LeaderLogs leaders;
    private final ClusterActivity activity;
    private final ConnectorReports connectors;
    private final Dependencies dependencies;

    /** The sources of the reports on memory, load and tiered storage. */
    record Usage(BrokerMemory memory, LogDirStatus logDirs, Optional<TieringSources> tiering) {}

    /** @param failure completes when the broker cannot go on */
    MonitoringSetup(
            BrokerConfig config,
            AdminApis.Components broker,
            Usage usage,
            StartupStages.Network listening,
            BrokerRequests requests,
            CompletableFuture<String> failure,
            OpenedResources opened) {
        this.config = config;
        this.broker = broker;
        this.network = listening.server();
        this.opened = opened;
        this.health = new BrokerHealth(broker.metadata(), broker.replicas(), failure);
        this.groups = new CoordinatedGroups(
                broker.groups(), new GroupPositionReader(requests, broker.brokerId(), broker.metadata()::image));
        this.connectors = new ConnectorReports(broker.metadata()::image, requests);
        this.leaders = new LeaderLogs(broker.metadata()::image, broker.replicas(), requests);
        BrokerActivity local = opened.add(new BrokerActivity(
                broker.metadata(),
                broker.logs(),
                broker.replicas(),
                new BrokerTraffic(
                        broker.replicas().brokerId(),
                        network.requestStats(),
                        network::connectionCount,
                        network.traffic()::receivedBytes,
                        network.traffic()::sentBytes),
                groups,
                config.directories(),
                new BrokerActivity.ProcessRows(
                        this::state,
                        config.node().controller().replicas()::automation,
                        () -> memory(usage.memory()),
                        DeletedTopicRetention.of(broker.effective()),
                        usage.logDirs()::load,
                        new BrokerTiering(
                                broker.metadata()::image, broker.replicas(), broker.logs(), usage.tiering()))));
        this.dependencies = opened.add(new Dependencies(broker.brokerId()));
        listening.listeners().addTo(dependencies);
        local.reportDependencies(dependencies::rows);
        local.start();
        this.activity = new ClusterActivity(local, requests, new ConsumerLag(leaders, LAG_TIME_OF_REPORTS));
    }

    ClusterActivity activity() {
        return activity;
    }

    Dependencies dependencies() {
        return dependencies;
    }

    private List<MemoryRow> memory(BrokerMemory memory) {
        return memory.usage(network.connectionCount()).stream()
                .map(budget -> MemoryRow.of(broker.brokerId(), budget))
                .toList();
    }

    private BrokerRow state() {
        ProgramVersion program = ProgramVersion.current();
        ClockStatus clock = broker.metadata().clockStatus();
        return new BrokerRow(
                broker.brokerId(),
                System.currentTimeMillis(),
                String.join(". ", health.notReady()),
                KeysWithoutEffect.warning(config.properties().withoutEffect()).orElse(""),
                network.certificateExpiryMs().values().stream()
                        .min(Long::compare)
                        .orElse(ActivityRows.NONE),
                broker.logs().corruptBatches(),
                Runtime.getRuntime().maxMemory(),
                FileDescriptors.PROCESS_LIMIT,
                config.listeners().stream()
                        .filter(listener -> !isSecure(listener))
                        .map(ListenerConfig::name)
                        .collect(Collectors.joining(",")),
                program.version(),
                program.commit(),
                clock.errorMs(),
                clock.waitMs(),
                config.listeners().stream()
                        .map(listener -> listener.protocol().name())
                        .collect(Collectors.joining(",")));
    }

    private boolean isSecure(ListenerConfig listener) {
        String clientAuth =
                ListenerKeys.values(config.properties(), listener.name()).string(BrokerTlsKeys.CLIENT_AUTH);
        return listener.isTls() && (listener.isSasl() || clientAuth.equals("required"));
    }

    /** Returns the address of the metrics endpoint, if there is one. */
    Optional<InetSocketAddress> startMetrics(
            Optional<MetricsServer> server,
            ClusterNode node,
            BrokerMetrics.Counts counts,
            ShareGroups shares,
            PushedMetrics pushed,
            RegistryMetrics registry,
            HttpBudgets http)
            throws IOException {
        Optional<OtlpSettings> otlp = OtlpSettings.of(config.values());
        if (server.isEmpty() && otlp.isEmpty()) {
            return Optional.empty();
        }
        BrokerMetrics metrics = new BrokerMetrics(
                health,
                broker.logs(),
                activity.local(),
                network,
                counts,
                new BrokerMetrics.Clients(
                        groups,
                        new ConsumerLag(leaders, LAG_TIME_OF_METRICS),
                        shares.requests().partitions(),
                        shares.deadLetters(),
                        connectors,
                        pushed,
                        registry,
                        http),
                new BrokerMetrics.Cluster(
                        node::quorum, config.values().intValue(BrokerConfigs.METRICS_PARTITIONS_MAX)));
        Supplier<List<MetricFamily>> collect = () ->
                metrics.collect(broker.effective().clusterName(broker.metadata().image()));
        if (otlp.isPresent()) {
            OtlpExporter exporter = opened.add(
                    new OtlpExporter(otlp.get(), collect, node.identity().clusterId() + "-" + broker.brokerId()));
            dependencies.addCollector(exporter);
            exporter.start();
        }
        if (server.isEmpty()) {
            return Optional.empty();
        }
        opened.add(server.get()); // scrapes must end before the sources of their metrics are closed
        return Optional.of(
                server.get().serve(new MetricsServer.Pages(collect, health::notLive, health::notReady, this::damage)));
    }

    private List<String> damage() {
        return activity.local()
                .damage()
                .rows()
                .limit(DAMAGE_LINES_MAX)
                .map(row -> row.finding() + ' ' + row.action())
                .toList();
    }
}
