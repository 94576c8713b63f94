package io.millrace.cli;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.command.StopSignal;
import io.millrace.network.BufferLeaks;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import io.millrace.server.KafkaClusterKeys;
import io.millrace.server.logging.AuditLogging;
import io.millrace.server.logging.ConsoleLogging;
import io.millrace.server.logging.QueuedLogOutput;
import io.millrace.server.service.ContainerConfig;
import io.millrace.server.service.SystemdNotification;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.utils.Utils;

/** {@code millrace start}: runs a broker until a signal stops it. */
final class StartCommand {
    /** Stopping flushes every log. A supervisor that kills the process earlier causes no loss, only a recovery at the next start. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration LOG_TIMEOUT = Duration.ofSeconds(2);

    private final PrintWriter out;

    StartCommand(PrintWriter out) {
        this.out = out;
    }

    /**
     * Returns after SIGTERM or Ctrl-C, when all logs are flushed.
     *
     * @throws CliException if the broker cannot start, or stops because of a failure
     */
    int run(StartOptions options) {
        if (options.help()) {
            out.print(StartOptions.HELP);
            return ExitCode.DONE;
        }
        try (var signal = new StopSignal(STOP_TIMEOUT)) {
            runBroker(options, signal);
            BufferLeaks.report();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.DONE;
    }

    private void runBroker(StartOptions options, StopSignal signal) throws ExecutionException, InterruptedException {
        System.setProperty(ConsoleLogging.LEVEL_PROPERTY, options.logLevel());
        Optional<QueuedLogOutput> log = QueuedLogOutput.start();
        ConsoleLogging.hideFailedConnections();
        try {
            serve(options, signal, log);
        } finally {
            AuditLogging.stop();
            log.ifPresent(output -> output.stop(LOG_TIMEOUT));
        }
    }

    private void serve(StartOptions options, StopSignal signal, Optional<QueuedLogOutput> log)
            throws ExecutionException, InterruptedException {
        var stopped = new CompletableFuture<Optional<String>>();
        BrokerConfig config = config(options);
        Optional<StartTopics> topics =
                options.topicFiles().isEmpty() ? Optional.empty() : Optional.of(StartTopics.read(options.topicFiles()));
        try (var broker = startBroker(config)) {
            topics.ifPresent(wanted -> wanted.create(config, broker));
            announce(config, broker, log);
            signal.onSignal(() -> stopped.complete(Optional.empty()));
            var _ = broker.broken().thenAccept(reason -> stopped.complete(Optional.of(reason)));
            notifySupervisor(options);
            stopped.get().ifPresent(reason -> {
                throw CliException.failed("The broker has stopped: " + reason + '.');
            });
        }
    }

    private void notifySupervisor(StartOptions options) throws InterruptedException {
        if (options.container()) {
            out.println(ContainerConfig.RUNNING_LINE);
            out.flush();
        } else if (System.getenv(SystemdNotification.SOCKET_VARIABLE) != null) {
            SystemdNotification.ready();
        }
    }

    private static BrokerServer startBroker(BrokerConfig config) {
        try {
            AuditLogging.start(config.auditLog());
            return BrokerServer.start(config);
        } catch (IOException e) {
            throw CliException.failed("The broker cannot start: " + describe(e) + '.', e);
        }
    }

    /** Prints the line that says that the broker is ready. */
    private void announce(BrokerConfig config, BrokerServer broker, Optional<QueuedLogOutput> log) {
        log.ifPresent(output -> output.awaitWritten(LOG_TIMEOUT)); // warnings of the start come first
        // One write, because scripts continue as soon as they see the first line.
        out.println(readyLine(config, broker)
                + broker.clientProperties()
                        .map(file -> "\nClients log in with --client-config " + file
                                + ". Copy the file to use it on other machines.")
                        .orElse(""));
        out.flush();
        var _ = broker.consoleAddress()
                .thenAccept(console -> console.ifPresent(
                        address -> print("Console: " + config.consoleScheme() + "://" + format(address))))
                .thenCompose(_ -> broker.registryUrl())
                .thenAccept(registry -> registry.ifPresent(url -> print("Schema registry: " + url)));
    }

    /** The console opens its port in the background, so that a start does not wait for it. */
    private void print(String line) {
        out.println(line);
        out.flush();
    }

    /** The failure's message and that of its cause. A {@link FileSystemException} may have no message but the file's name. */
    private static String describe(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            message += ": cannot create or open it (" + failure.getClass().getSimpleName() + ')';
        }
        Throwable cause = failure.getCause();
        return cause == null || cause.getMessage() == null ? message : message + " (" + cause.getMessage() + ')';
    }

    private static BrokerConfig config(StartOptions options) {
        try {
            Map<String, String> file = options.configFile()
                    .map(path -> PropertiesFile.read("--config", path))
                    .orElse(Map.of());
            if (options.container()) {
                return ContainerConfig.of(file, System.getenv(), options.settings());
            }
            BrokerConfig config = BrokerConfig.of(file, System.getenv(), options.settings());
            Map<String, String> written = new HashMap<>(file);
            written.putAll(options.settings());
            new KafkaClusterKeys(written).checkFile(config);
            return config;
        } catch (InvalidConfigurationException e) {
            throw CliException.usage(String.valueOf(e.getMessage()), e);
        }
    }

    private static String readyLine(BrokerConfig config, BrokerServer broker) {
        String addresses =
                broker.addresses().values().stream().map(StartCommand::format).collect(Collectors.joining(", "));
        String directories = config.directories().stream().map(Path::toString).collect(Collectors.joining(", "));
        return "Millrace is ready on " + addresses + " in " + StartTime.elapsedMillis() + " ms (data: " + directories
                + ')';
    }

    private static String format(InetSocketAddress address) {
        return Utils.formatAddress(address.getAddress().getHostAddress(), address.getPort());
    }
}
