package io.millrace.connect.query;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.UntrustedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A child process that runs or checks a query. It ends when its input does, which the operating system closes if the worker dies. */
final class QueryProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueryProcess.class);

    /** Less than the time that Kafka Connect gives a task. A kill loses nothing. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(4);

    private static final Set<String> INHERITED = Set.of("TMPDIR", "LC_CTYPE", "LC_MESSAGES", "LANG", "LD_LIBRARY_PATH");
    private static final String MESSAGE_PREFIX = "millrace: ";
    private static final int MESSAGE_CHARS_MAX = 2_000;

    private final Process process;
    private final Thread reader;
    private volatile String lastMessage = "";

    /** The arguments have the worker's login, so they are not on the command line. The environment has the secrets of connectors. */
    QueryProcess(Map<String, String> config, List<String> options) {
        QueryHost host = QueryHost.installed();
        var builder = new ProcessBuilder(host.command()).redirectErrorStream(true);
        boolean needsBucket = SubmittedTable.isTable(config);
        builder.environment()
                .keySet()
                .removeIf(name -> !INHERITED.contains(name)
                        && !(needsBucket && (name.startsWith("AWS_") || name.equals("HOME"))));
        builder.environment().put("TZ", Objects.requireNonNullElse(config.get(SubmittedQuery.TIME_ZONE), "UTC"));
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new ConnectException("Cannot start the process of the query: " + e.getMessage(), e);
        }
        String name = UntrustedText.oneLine(String.valueOf(config.get("name")));
        reader = Thread.ofPlatform().daemon().name("query-output").start(() -> readOutput(name));
        try {
            process.getOutputStream()
                    .write(Utils.utf8(
                            RecordJson.write(new SubmittedQuery.Launch(host.arguments(config, options))) + '\n'));
            process.getOutputStream().flush();
        } catch (IOException e) {
            LOG.warn("The process of {} has ended before it has got its query: {}", name, e.getMessage());
        }
    }

    private void readOutput(String name) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                LOG.info("{}: {}", name, UntrustedText.oneLine(line));
                String message = line.startsWith(MESSAGE_PREFIX)
                        ? line.substring(MESSAGE_PREFIX.length())
                        : lastMessage + ' ' + line;
                lastMessage = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
            }
        } catch (IOException e) {
            LOG.debug("The output of {} has been closed", name, e);
        }
    }

    /** Returns whether the process has ended. */
    boolean awaitEnd(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout);
    }

    /** Says why the process has ended; empty after a success. */
    Optional<String> failure() throws InterruptedException {
        int exitCode = process.waitFor();
        reader.join();
        if (exitCode > 128) {
            return Optional.of("The process of the query was ended by signal " + (exitCode - 128)
                    + ". If the machine lacks memory, lower --query-memory of the worker.");
        }
        return exitCode == 0 ? Optional.empty() : Optional.of(lastMessage.strip());
    }

    /** Returns when the process has ended, so that a successor never runs beside it. */
    @Override
    public void close() {
        Utils.closeQuietly(process.getOutputStream(), "the input of a query");
        try {
            if (!process.waitFor(STOP_TIMEOUT)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
