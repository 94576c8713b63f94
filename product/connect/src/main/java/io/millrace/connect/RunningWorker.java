package io.millrace.connect;

import io.millrace.api.connector.ConnectorComparison;
import io.millrace.api.connector.WorkerCall;
import io.millrace.client.ClusterAdmin;
import io.millrace.connect.converter.WorkerRegistry;
import io.millrace.connect.guard.AccessFilter;
import io.millrace.connect.guard.ClusterLogins;
import io.millrace.connect.guard.ConnectorSecrets;
import io.millrace.connect.guard.GuardedRestServer;
import io.millrace.connect.guard.SecretFilter;
import io.millrace.connect.herder.HerderAssembly;
import io.millrace.connect.herder.LogLevels;
import io.millrace.connect.herder.WorkerPlugins;
import io.millrace.connect.metrics.MetricsResource;
import io.millrace.connect.metrics.WorkerMetrics;
import io.millrace.connect.plugin.PluginDirectory;
import io.millrace.connect.plugin.WorkerFile;
import io.millrace.connect.query.QueryHost;
import io.millrace.connect.relay.LocalApi;
import io.millrace.connect.relay.RelayedRestClient;
import io.millrace.connect.relay.WorkerCalls;
import io.millrace.connect.relay.WorkerTopics;
import io.millrace.connect.supervision.ClusterWatch;
import io.millrace.connect.supervision.GroupObservations;
import io.millrace.connect.supervision.RunMonitor;
import io.millrace.connect.supervision.SourceMonitor;
import io.millrace.connect.supervision.Supervisor;
import io.millrace.http.ProxySettings;
import io.millrace.http.RequestGuard;
import io.millrace.migration.records.ClusterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A started worker. */
public final class RunningWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningWorker.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final String id;
    private final String group;
    private final CompletableFuture<String> clusterReplaced = new CompletableFuture<>();

    /**
     * The services that a worker gets from the command that runs it.
     *
     * @param tokenLogin gives the properties with which a client of the cluster logs in with an OAuth token
     * @param retriedPolls calls a listener on the thread of a source task whose poll will be repeated, until its result is closed
     * @param logMask passes the text of the log and of the standard streams through a function, until its result is closed
     */
    public record WorkerHost(
            Function<String, Map<String, String>> tokenLogin,
            Function<Consumer<Throwable>, AutoCloseable> retriedPolls,
            Function<UnaryOperator<String>, AutoCloseable> logMask,
            LogLevels levels) {}

    /**
     * Returns when the worker has joined its group.
     *
     * @param settings with a listener
     * @throws KafkaException if the configuration is invalid, or the worker lacks its port or a permission
     */
    public RunningWorker(WorkerSettings settings, QueryHost queries, WorkerHost host) throws InterruptedException {
        Map<String, String> properties = settings.complete(processName());
        new PluginDirectory(settings.plugins()).addTo(properties);
        var plugins = new WorkerPlugins(properties);
        try (var _ = plugins.withClassLoader(plugins.delegatingLoader())) {
            var config = new DistributedConfig(properties);
            group = config.groupId();
            Map<String, Object> connection = WorkerSettings.connection(config.originals());
            queries.withConnection(connection).install();
            offerToPlugins(WorkerSettings.forPlugins(properties));
            id = start(settings.withValues(config.originals()), config, plugins, connection, host);
        } catch (RuntimeException | InterruptedException e) {
            close();
            throw e;
        }
    }

    /** A worker without a temporary directory can still run all other plug-ins. */
    private void offerToPlugins(Map<String, String> settings) {
        try {
            add(new WorkerFile(settings));
        } catch (IOException e) {
            LOG.warn(
                    "Plug-ins such as Apache Iceberg's sink cannot find the worker's bootstrap.servers, because the worker cannot"
                            + " write a temporary file: {}. Give it a writable temporary directory, or set iceberg.kafka.* in the connector",
                    e.toString());
        }
    }

    private String start(
            WorkerSettings settings,
            DistributedConfig config,
            WorkerPlugins plugins,
            Map<String, Object> connection,
            WorkerHost host)
            throws InterruptedException {
        var admin = add(new ClusterAdmin(connection));
        var _ = add(new ClusterWatch(
                        admin, config.kafkaClusterId(), config.getString(DistributedConfig.CONFIG_TOPIC_CONFIG)))
                .replaced()
                .thenAccept(clusterReplaced::complete);
        add(WorkerRegistry.install(new ClusterRegistry(admin)));
        var topics = add(new WorkerTopics(admin, connection));
        var calls = new WorkerCalls(topics);
        RestClient client = settings.isOnLoopback() ? new RelayedRestClient(config, calls) : new RestClient(config);

        var server = new GuardedRestServer(config, client);
        parts.push(server::stop);
        server.initializeServer();
        URI url = server.advertisedUrl();
        String workerId = WorkerCalls.workerId(url);
        var laterSecrets = new CompletableFuture<ConnectorSecrets>(); // they need the herder, which starts below
        Herder herder = new HerderAssembly(config, plugins, settings.hasDefaultTransactions(), host.levels())
                .create(
                        workerId,
                        url,
                        client,
                        (written, resolved) -> laterSecrets.join().remember(written, resolved));
        var secrets = add(new ConnectorSecrets(herder, config));
        laterSecrets.complete(secrets);
        add(host.logMask().apply(secrets::scrubLog));
        var secretFilter = new SecretFilter(herder, secrets);

        add(calls);
        var sources = new SourceMonitor(herder, workerId, secrets, calls);
        add(host.retriedPolls().apply(sources::pollFailed));
        var runs = new RunMonitor(herder.connectMetrics().metrics(), workerId, calls);
        var monitors = new Supervisor.TaskMonitors(sources, runs);
        var supervisor = new Supervisor(
                herder, config, url, new GroupObservations(admin, config.groupId()), monitors, secrets, topics);
        var api = new LocalApi(herder, config, client, secretFilter);
        calls.serve(workerId, call -> {
            if (call.path().equals(ConnectorComparison.PATH)) {
                return ConnectorComparison.answer(call, secrets::compare);
            }
            WorkerCall.Reply reply = api.answer(call);
            supervisor.round(); // the caller may list the connectors next
            return reply;
        });
        herder.start();
        parts.push(herder::stop);
        var guard = new RequestGuard(
                Objects.toString(url.getHost(), ""),
                settings.hasOnlyTls(),
                new ProxySettings(null, settings.hasLogins() || settings.insecure()));
        var logins = new ClusterLogins(connection, settings.hasLogins(), settings.insecure(), host.tokenLogin());
        var metrics =
                add(new MetricsResource(new WorkerMetrics(herder, config.groupId(), workerId, supervisor::restarts)));
        server.open(
                herder,
                metrics,
                List.of(new AccessFilter(guard, logins, settings.signsInternalRequests()), secretFilter));
        awaitGroup(herder);
        add(sources).start();
        add(runs).start();
        add(supervisor).start();
        return workerId;
    }

    /** The herder answers its first request when it has an assignment. */
    private static void awaitGroup(Herder herder) throws InterruptedException {
        var joined = new CountDownLatch(1);
        herder.healthCheck((_, _) -> joined.countDown());
        joined.await();
    }

    /** Machines can have the same name, and the loopback address tells no workers apart. */
    private static String processName() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            host = "worker";
        }
        String label =
                host.replaceFirst("\\..*", "").replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("^-", "");
        return (label.isEmpty() ? "worker" : label)
                + '-'
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt(), 6);
    }

    private <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    /** The {@code worker_id} in the REST API. */
    public String id() {
        return id;
    }

    public String group() {
        return group;
    }

    /** Completes with the reason when the worker has reached another cluster, or its cluster has become a standby. Its process has to end then. */
    public CompletableFuture<String> clusterReplaced() {
        return clusterReplaced;
    }

    /** Stops the tasks, and leaves the group. It does nothing in another cluster, where the tasks would store their offsets and statuses. */
    @Override
    public void close() {
        while (!parts.isEmpty() && !clusterReplaced.isDone()) {
            Utils.closeQuietly(parts.pop(), "a part of the worker");
        }
    }
}
