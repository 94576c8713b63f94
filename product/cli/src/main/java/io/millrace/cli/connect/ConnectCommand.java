package io.millrace.cli.connect;

import ch.qos.logback.classic.LoggerContext;
import io.millrace.api.connector.SecretText;
import io.millrace.cli.command.BootstrapServers;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.OAuthLocations;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.command.SavedLoginCallbacks;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.sql.EngineOptions;
import io.millrace.cli.sql.SupervisedQuery;
import io.millrace.connect.RunningWorker;
import io.millrace.connect.WorkerSettings;
import io.millrace.connect.query.QueryHost;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace connect}. */
@Command(
        name = "connect",
        header = "Run a worker for connectors and submitted queries.",
        customSynopsis = {"millrace connect [OPTIONS]", "millrace connect plugin COMMAND"},
        description = """
            Runs a distributed worker of Kafka Connect until Ctrl-C. Workers of one group share the work, also on several machines.
            'millrace connector' manages their connectors.\
            """,
        subcommands = PluginCommand.class,
        footer = """
            Examples:
              millrace connect
              millrace connect --client-config worker.properties --secrets /run/secrets
              millrace connect --config connect-distributed.properties\
            """)
public final class ConnectCommand extends CliCommand {
    private static final String BOOTSTRAP = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final int PORT_DEFAULT = 8083;
    private static final int PORTS_TRIED = 20;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /** A client file is also for other programs. These keys would mean something else to a worker. */
    private static final Set<String> NOT_FROM_CLIENT_FILE =
            Set.of("group.id", "client.id", "group.protocol", "session.timeout.ms");

    /** It warns at each start of optional features that the Java runtime lacks. Its level lasts while this reference does. */
    private static final Logger JERSEY = Logger.getLogger("org.glassfish.jersey");

    @Mixin
    ClientOptions client = new ClientOptions();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Settings of Kafka Connect, such as connect-distributed.properties.")
    @Nullable
    Path config;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "The group of workers to join. Default: millrace-connect.")
    @Nullable
    String group;

    @Option(
            names = "--listen",
            paramLabel = "URL",
            description = "Address of the REST API. Default: http://127.0.0.1:8083, or the next free port.")
    @Nullable
    String listen;

    @Option(names = "--insecure", description = "Allow the REST API on other addresses without TLS and logins.")
    boolean insecure;

    @Mixin
    PluginsOption plugins = new PluginsOption();

    @Option(
            names = "--secrets",
            paramLabel = "DIR",
            description = "Let configurations take secrets from the files in this directory.")
    @Nullable
    Path secrets;

    @Option(
            names = "--query-files",
            paramLabel = "DIR",
            description = "Let queries read the files in this directory. Default: none.")
    @Nullable
    Path queryFiles;

    @Option(
            names = "--query-memory",
            paramLabel = "SIZE",
            description = "The --memory of each query. Default: ${DEFAULT-VALUE}.")
    String queryMemory = "512MB";

    @Override
    public Integer call() {
        requireDirectory("--plugins", plugins.given);
        requireDirectory("--secrets", secrets);
        requireDirectory("--query-files", queryFiles);
        EngineOptions.bytes("--query-memory", queryMemory);
        Map<String, String> file = config == null ? Map.of() : PropertiesFile.read("--config", config);
        Map<String, String> settings = settings(file);
        JERSEY.setLevel(Level.SEVERE);
        String address = settings.getOrDefault(BOOTSTRAP, "");
        if (!SecretText.hasReference(address)) { // the worker resolves one, because its provider can be a plug-in
            new BootstrapServers(address).requireReachable();
        }

        ConnectionWarnings.limit((LoggerContext) LoggerFactory.getILoggerFactory(), System::nanoTime);
        var signal = new StopSignal(STOP_TIMEOUT);
        var stop = new CountDownLatch(1);
        int exitCode = ExitCode.FAILED;
        try (var worker = new RunningWorker(
                new WorkerSettings(settings, plugins.directory(), Optional.ofNullable(secrets), insecure),
                new QueryHost(SupervisedQuery.command(), queryOptions(), clientSettings(file)),
                new RunningWorker.WorkerHost(
                        SavedLoginCallbacks::settingsOfToken,
                        RetriedPolls::follow,
                        MaskedOutput::install,
                        LogbackLevels.ofThisProcess()))) {
            signal.onSignal(stop::countDown);
            out().println("Worker " + worker.id() + " has joined the group " + worker.group() + ". REST API: "
                    + settings.get("listeners"));
            out().flush();
            var _ = worker.clusterReplaced().thenRun(stop::countDown);
            stop.await();
            if (worker.clusterReplaced().isDone()) {
                throw CliException.failed(worker.clusterReplaced().join());
            }
            exitCode = ExitCode.DONE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            throw explain(e, settings);
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    /** Kafka Connect wraps the cause in an exception that says only which step has failed. */
    private static CliException explain(KafkaException failure, Map<String, String> settings) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof ApiException)) {
            cause = cause.getCause();
        }
        if (cause instanceof BindException) {
            return CliException.failed(
                    "Cannot listen on " + settings.get("listeners") + ": " + cause.getMessage()
                            + ". Choose another address with --listen.",
                    failure);
        }
        return cause instanceof KafkaException
                ? CommandErrors.explain(cause)
                : CliException.failed(failure.getMessage() + ": " + cause.getMessage() + '.', failure);
    }

    /** A file with an address does not get the login of a context, which may be for another cluster. */
    private Map<String, Object> clientSettings(Map<String, String> file) {
        Map<String, Object> settings = new HashMap<>();
        ClientOptions.rack().ifPresent(rack -> settings.put("client.rack", rack));
        if (!file.containsKey(BOOTSTRAP) || namesCluster() || isGiven("--client-config")) {
            client.withUserProperties(settings).keySet().removeAll(NOT_FROM_CLIENT_FILE);
            settings.put(BOOTSTRAP, client.bootstrap());
        }
        return settings;
    }

    private boolean namesCluster() {
        return Stream.of("--bootstrap", "--bootstrap-server", "--context").anyMatch(this::isGiven);
    }

    private boolean isGiven(String option) {
        return commandLine().getParseResult().hasMatchedOption(option);
    }

    /** Options win over the file, and that over a client file. */
    private Map<String, String> settings(Map<String, String> file) {
        Map<String, String> all = new HashMap<>(file);
        clientSettings(file).forEach((key, value) -> all.putIfAbsent(key, value.toString()));
        if (namesCluster()) {
            all.put(BOOTSTRAP, client.bootstrap());
        }
        all.putAll(client.properties());
        if (group != null) {
            all.put("group.id", group);
        }
        if (listen != null) {
            all.put("listeners", listen.contains("://") ? listen : "http://" + listen);
        }
        all.computeIfAbsent("listeners", _ -> "http://127.0.0.1:" + freePort());
        OAuthLocations.allow(new HashMap<>(all));
        return all;
    }

    private static int freePort() {
        return IntStream.range(PORT_DEFAULT, PORT_DEFAULT + PORTS_TRIED)
                .filter(ConnectCommand::isFree)
                .findFirst()
                .orElse(PORT_DEFAULT);
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private List<String> queryOptions() {
        return List.of(
                "--memory=" + queryMemory,
                "--timeout=" + client.timeoutMs() / 1000,
                queryFiles == null
                        ? "--no-files"
                        : "--files-in=" + queryFiles.toAbsolutePath().normalize());
    }

    private static void requireDirectory(String option, @Nullable Path directory) {
        if (directory != null && !Files.isDirectory(directory)) {
            throw CliException.usage(option + " must be a directory, but it is " + directory + '.');
        }
    }
}
