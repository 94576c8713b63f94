package io.millrace.compat;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A broker in a separate process, which tests can kill and start again with the same data and port. Its output is
 * appended to a file beside its data, which {@link #assertNoUnexpectedFailure} checks. Used by one thread at a time.
 */
public final class StartedBroker implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration DUMP_TIMEOUT = Duration.ofSeconds(30);
    private static final int RECENT_LINES = 25;
    private static final Path ON_DISK = Checkout.moduleTarget().resolve("brokers");
    private static final Path IN_MEMORY = Path.of("/dev/shm");
    /** Matches before each line that does not belong to the stack trace of the line above. */
    private static final Pattern LOG_ENTRY_START =
            Pattern.compile("\\n(?!\\s|Caused by: |[a-z]\\w*(\\.[\\w$]+)+(Exception|Error)\\b)");

    private final BrokerProgram program;
    private final Host host;
    private final Path home;
    private int port;
    private final Map<String, String> settings;
    private final List<Pattern> expectedFailures = new ArrayList<>();
    private boolean closed;
    private String logBeforeClose = "";
    /** The parts of the log that are not checked: the end position by the start position. */
    private final Map<Long, Long> uncheckedLog = new HashMap<>();

    private @Nullable Process process;
    /** The length of the log file when the current process started. */
    private long logStart;

    private StartedBroker(BrokerProgram program, Host host, Path home, Map<String, String> settings) {
        this.program = program;
        this.host = host;
        this.home = home;
        this.port = FreePort.next();
        this.settings = new HashMap<>(settings);
    }

    /** Starts the program under test with an empty data directory and waits until it accepts requests. */
    public static StartedBroker start(String name, Map<String, String> settings) {
        return start(Host.LOCAL, name, settings);
    }

    /** As {@link #start(String, Map)}, on another host. */
    public static StartedBroker start(Host host, String name, Map<String, String> settings) {
        return started(prepared(BrokerProgram.underTest(), host, ON_DISK, name, settings));
    }

    /** As {@link #start(String, Map)}, but returns at once, even if the start is going to fail. */
    public static StartedBroker launch(String name, Map<String, String> settings) {
        return launch(Host.LOCAL, name, settings);
    }

    /** As {@link #launch(String, Map)}, with one listener of a protocol. */
    public static StartedBroker launchWith(String name, SecurityProtocol protocol, Map<String, String> settings) {
        var broker = prepared(BrokerProgram.underTest(), Host.LOCAL, ON_DISK, name, settings);
        broker.listenOn(protocol + "://" + broker.bootstrap());
        broker.launch();
        return broker;
    }

    /** As {@link #launch(String, Map)}, on another host. */
    public static StartedBroker launch(Host host, String name, Map<String, String> settings) {
        var broker = prepared(BrokerProgram.underTest(), host, ON_DISK, name, settings);
        broker.launch();
        return broker;
    }

    /** As {@link #launch(String, Map)}, with an existing data directory, which is moved to the broker's folder. */
    public static StartedBroker launchOn(Path data, String name, Map<String, String> settings) {
        var broker = prepared(BrokerProgram.underTest(), Host.LOCAL, ON_DISK, name, settings);
        try {
            Files.move(data, broker.home.resolve("data"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        broker.launch();
        return broker;
    }

    /** Starts Apache Kafka, independent of the program under test. */
    public static StartedBroker startOracle(String name, Map<String, String> settings) {
        return startOracle(ON_DISK, name, settings);
    }

    /** As {@link #startOracle}, with the files in memory if there is room. Apache Kafka flushes several files for each new partition. */
    public static StartedBroker startOracleInMemory(String name, Map<String, String> settings) {
        return startOracle(IN_MEMORY.toFile().getUsableSpace() > 2L << 30 ? IN_MEMORY : ON_DISK, name, settings);
    }

    private static StartedBroker startOracle(Path folder, String name, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        // On a busy machine the controller would fence its only broker.
        all.putIfAbsent("broker.session.timeout.ms", "600000");
        return started(prepared(new ApacheKafkaProgram(), Host.LOCAL, folder, name, all));
    }

    /** Starts one more broker in the cluster of this Apache Kafka node, with the same settings. */
    public StartedBroker startOracleBeside(String name, int nodeId) {
        var all = new HashMap<>(settings);
        all.putAll(ApacheKafkaProgram.joining(home, nodeId));
        return startOracle(name, all);
    }

    private static StartedBroker started(StartedBroker broker) {
        try {
            broker.startAgain();
            return broker;
        } catch (RuntimeException | Error e) {
            broker.killIfAlive();
            throw e;
        }
    }

    private static StartedBroker prepared(
            BrokerProgram program, Host host, Path folder, String name, Map<String, String> settings) {
        try {
            var brokers = Files.createDirectories(folder);
            var broker = new StartedBroker(program, host, Files.createTempDirectory(brokers, name + "-"), settings);
            BrokerLogCheck.started(broker);
            return broker;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes a setting from the next start on. */
    public void set(String key, String value) {
        settings.put(key, value);
    }

    /** Changes the listeners of Millrace from the next start on. Each is NAME://HOST:PORT, and the first becomes {@link #bootstrap}. */
    public void listenOn(String... listeners) {
        port = Integer.parseInt(listeners[0].substring(listeners[0].lastIndexOf(':') + 1));
        settings.put("listeners", String.join(",", listeners));
    }

    /** Sets the highest feature level that the program supports from its next start on, to simulate another version. */
    public void featureLevel(int latest) {
        settings.put(BrokerProgram.FEATURE_LEVEL, Integer.toString(latest));
    }

    /** Makes the next start join the cluster with the given node id. Call it after the broker has lost its data. */
    public void joinAs(int id, String bootstrap) {
        settings.put("node.id", Integer.toString(id));
        settings.put(BrokerProgram.JOIN, bootstrap);
    }

    /** Starts the program with its existing data and waits until it accepts requests. */
    public void startAgain() {
        launch();
        awaitReady();
    }

    /** Starts the program and returns at once, even if the start is going to fail. */
    public void launch() {
        assertThat(isAlive()).as("the broker is already running").isFalse();
        try {
            program.prepare(home, port, settings);
            logStart = Files.exists(logFile()) ? Files.size(logFile()) : 0;
            uncheckedLog.replaceAll((_, end) -> Math.min(end, logStart));
            process = new ProcessBuilder(host.command(program.command(home, address(), settings)))
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the program accepts requests after {@link #launch}. */
    public void awaitReady() {
        var started = running();
        var ready = program.readyLine(address());
        Awaitility.await("the broker's ready line")
                .atMost(START_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() ->
                        !started.isAlive() || ready.matcher(logSinceStart()).find());
        assertThat(started.isAlive())
                .as(() -> "The broker exited during its start:\n" + log())
                .isTrue();
    }

    /** Returns the latest lines of the log, without the frequent ones about replicas. */
    String recentLog() {
        if (closed) {
            return logBeforeClose;
        }
        var lines = log().lines()
                .filter(line -> !line.contains("Evicting the records"))
                .toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - RECENT_LINES), lines.size()))
                + (process == null || process.isAlive()
                        ? ""
                        : "\nIt has ended with the exit code " + process.exitValue());
    }

    public String bootstrap() {
        return address().toString();
    }

    private BrokerProgram.Address address() {
        return new BrokerProgram.Address(host.address(), port);
    }

    RawConnection connect() throws IOException {
        return new RawConnection(new InetSocketAddress(host.address(), port));
    }

    public int port() {
        return port;
    }

    /** Returns the folder that contains the data directory and the log file. */
    public Path home() {
        return home;
    }

    public long pid() {
        return running().pid();
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public int exitCode() {
        return running().exitValue();
    }

    /** Sends SIGKILL. Only data that the broker has passed to the kernel survives. */
    public void kill() {
        awaitExit(running().toHandle().destroyForcibly(), "SIGKILL");
    }

    /** Sends SIGSTOP. The process is suspended and its connections stay open. */
    public void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    /** Sends SIGQUIT, at which the JVM prints its threads to the log, and returns a sentence that says where they are. */
    public String dumpThreads() {
        long start = logLength();
        signal("QUIT");
        try {
            Awaitility.await().atMost(DUMP_TIMEOUT).until(() -> logAfter(start).contains("JNI global refs"));
            return "The threads are at the end of " + logFile();
        } catch (ConditionTimeoutException e) {
            return "The broker has not printed its threads to " + logFile() + " within " + DUMP_TIMEOUT;
        }
    }

    private void signal(String name) {
        ForkedCommand.of("kill", "-" + name, Long.toString(pid())).run().assertSucceeded();
    }

    /** Sends SIGTERM and waits until the process has exited. */
    public void stop() {
        awaitExit(running().toHandle().destroy(), "SIGTERM");
    }

    private void awaitExit(boolean sent, String signal) {
        assertThat(sent).as("%s sent", signal).isTrue();
        try {
            assertThat(running().waitFor(STOP_TIMEOUT.toSeconds(), SECONDS))
                    .as("exited within %s after %s", STOP_TIMEOUT, signal)
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            running().destroyForcibly();
        }
    }

    /** Runs another command on the broker's host, in the broker's folder. */
    public ForkedCommand.Result run(String... command) {
        return ForkedCommand.of(host.command(List.of(command))).directory(home).run();
    }

    /** Runs a command of the {@code millrace} program with this broker as its bootstrap address. */
    public ForkedCommand.Result millrace(String... arguments) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--timeout", "60", "--bootstrap", bootstrap()));
        return ForkedCommand.of(command)
                .timeout(JavaClients.LIMIT.multipliedBy(2))
                .run();
    }

    /** Returns the output of all processes since the first start. */
    public String log() {
        return read(0);
    }

    private String logSinceStart() {
        return read(logStart);
    }

    /** Returns the current length of the log in bytes, for {@link #logAfter}. */
    public long logLength() {
        try {
            return Files.size(logFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String logAfter(long position) {
        return read(position);
    }

    private String read(long from) {
        try (var in = Files.newInputStream(logFile())) {
            in.skipNBytes(from);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path logFile() {
        return home.resolve("broker.log");
    }

    /** Permits errors in the log whose message or stack trace matches, because the test causes them. */
    public void expectFailures(String regex) {
        expectedFailures.add(Pattern.compile(regex));
    }

    /** Permits any error until the next start, because the test is about to break the broker's disk. */
    public void expectFailuresUntilRestart() {
        uncheckedLog.put(logLength(), Long.MAX_VALUE);
    }

    /** Permits any error between an earlier {@link #logLength} and now, while the broker had damaged files. */
    public void expectFailuresSince(long position) {
        uncheckedLog.put(position, logLength());
    }

    private String checkedLog() {
        try {
            var bytes = Files.readAllBytes(logFile());
            uncheckedLog.forEach((start, end) ->
                    Arrays.fill(bytes, start.intValue(), (int) Math.min(end, bytes.length), (byte) '\n'));
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if the log contains a stack trace, a leaked buffer or another error that the test does not expect. */
    public void assertNoUnexpectedFailure() {
        var forbidden = program.forbiddenLines();
        var entries = LOG_ENTRY_START
                .splitAsStream(checkedLog())
                .filter(entry -> entry.lines().anyMatch(line -> matchesAny(forbidden, line)))
                .filter(entry -> !matchesAny(expectedFailures, entry))
                .limit(5)
                .toList();
        assertThat(entries).as("unexpected entries in %s", logFile()).isEmpty();
    }

    private static boolean matchesAny(List<Pattern> patterns, String text) {
        return patterns.stream().anyMatch(pattern -> pattern.matcher(text).find());
    }

    /** Returns the current size of the broker's process. */
    public Footprint footprint() {
        try {
            var status = Files.readString(Path.of("/proc/" + pid() + "/status"));
            return new Footprint(number(status, "Threads"), number(status, "VmRSS"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long number(String status, String field) {
        var matcher = Pattern.compile("(?m)^" + field + ":\\s+(\\d+)").matcher(status);
        assertThat(matcher.find()).as(field).isTrue();
        return Long.parseLong(matcher.group(1));
    }

    /** The number of threads and the resident memory of a process, as {@code /proc} reports them. */
    public record Footprint(long threads, long residentKb) {}

    private Process running() {
        return Objects.requireNonNull(process, "the broker has not been started");
    }

    /** Stops the broker, checks its log and deletes its files. The files are kept if the check fails. */
    @Override
    public void close() {
        logBeforeClose = recentLog();
        if (program instanceof ApacheKafkaProgram) {
            killIfAlive(); // its shutdown is not under test, and flushes every partition
        } else if (isAlive()) {
            stop();
        }
        assertNoUnexpectedFailure();
        closed = true;
        deleteTree(home);
    }

    boolean isClosed() {
        return closed;
    }

    /** Kills the process if it runs. Its files are kept, and {@link BrokerLogCheck} checks its log later. */
    public void killIfAlive() {
        if (isAlive()) {
            kill();
        }
    }

    private static void deleteTree(Path folder) {
        try (var tree = Files.walk(folder)) {
            List<Path> deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
            for (var path : deepestFirst) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
