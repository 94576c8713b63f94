package io.millrace.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.check.Job.JvmKind;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.launcher.Launcher;

/** A JVM that runs test classes of one module, see {@link Worker}. Each job calls {@link #run} on its own thread. */
final class WorkerJvm {
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern SEED = Pattern.compile("-D[\\w.]*seed=");
    private static final int SEED_LINES_MAX = 5;

    private final JvmKind kind;
    private final boolean runsClassesConcurrently;
    private final ChildProcess child;

    /** Opens when a class has finished or the JVM has exited, by the path of the request. */
    private final Map<String, CountDownLatch> finished = new ConcurrentHashMap<>();

    WorkerJvm(TestModule module, JvmKind kind, Path log) throws IOException {
        this.kind = kind;
        runsClassesConcurrently = module.runsClassesConcurrently();
        String classPath = Stream.concat(
                        module.classPath().stream(), Stream.of(location(Worker.class), location(Launcher.class)))
                .map(Path::toString)
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
        var command = new ArrayList<>(List.of(ChildProcess.jdkProgram("java"), "-ea"));
        command.addAll(module.jvmOptions());
        command.addAll(kind.properties());
        command.addAll(List.of("-cp", classPath, Worker.class.getName()));
        var builder = new ProcessBuilder(command).directory(module.directory().toFile());
        // Other modules test the launcher and the packages, which have to work with their own options.
        if (module.name().equals("tests/compatibility")) {
            builder.environment().put("MILLRACE_JAVA_OPTS", System.getenv().getOrDefault("CHECK_BROKER_JAVA_OPTS", ""));
        }
        child = new ChildProcess(
                builder.redirectError(Redirect.appendTo(log.toFile())).start(), log);
        var _ = child.process().onExit().thenRun(() -> finished.values().forEach(CountDownLatch::countDown));
        Thread.ofPlatform().daemon().name("replies of " + module.name()).start(this::readReplies);
    }

    /** Programs that a test starts may write to the same pipe, so all other text goes to the log. */
    private void readReplies() {
        try (var replies = child.process().inputReader(UTF_8)) {
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                int start = line.indexOf(Worker.FINISHED);
                if (start < 0) {
                    Files.writeString(log(), line + "\n", StandardOpenOption.APPEND);
                } else {
                    Objects.requireNonNull(finished.get(line.substring(start + Worker.FINISHED.length())))
                            .countDown();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path location(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    JvmKind kind() {
        return kind;
    }

    boolean runsClassesConcurrently() {
        return runsClassesConcurrently;
    }

    Path log() {
        return child.log();
    }

    boolean isAlive() {
        return child.process().isAlive();
    }

    /** Runs a class. If it does not end in time, this kills the JVM, which also fails the classes that run beside it. */
    Outcome run(TestClass test, Duration timeout) throws IOException, InterruptedException {
        long logStart = Files.size(log());
        Path request = Files.createTempFile(log().getParent(), test.simpleName() + "-", ".job");
        Files.write(
                request,
                Stream.concat(Stream.of(test.name()), test.methods().stream().map(TestClass.Method::id))
                        .toList());
        Outcome outcome = execute(request, timeout);
        Files.delete(request);
        return outcome.failures().isEmpty() ? outcome : withSeeds(outcome, test, logStart);
    }

    private Outcome execute(Path request, Duration timeout) throws IOException, InterruptedException {
        var latch = new CountDownLatch(1);
        finished.put(request.toString(), latch);
        send(request);
        if (isAlive() && !latch.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            String stacks = child.stacks();
            child.kill();
            return Outcome.failure("It has not ended within " + timeout.toSeconds() + " s. " + stacks);
        }
        return isAlive() ? Outcome.read(request) : Outcome.failure(exitReport());
    }

    private synchronized void send(Path request) throws IOException, InterruptedException {
        try {
            child.process().getOutputStream().write((request + "\n").getBytes(UTF_8));
            child.process().getOutputStream().flush();
        } catch (IOException brokenPipe) {
            if (!child.process().waitFor(EXIT_TIMEOUT)) {
                throw brokenPipe;
            }
        }
    }

    private String exitReport() throws IOException {
        return "The JVM of " + kind.module() + " has exited with code "
                + child.process().exitValue() + ". Its last output:\n" + child.lastLines();
    }

    /** Adds the seeds that were printed meanwhile to the last failure. Where classes run side by side, they print their names with them. */
    private Outcome withSeeds(Outcome outcome, TestClass test, long logStart) throws IOException {
        var seeds = child.lines(logStart).stream().filter(SEED.asPredicate()).toList();
        var own = seeds.stream()
                .filter(line -> line.startsWith(test.simpleName()))
                .toList();
        var failures = new ArrayList<>(outcome.failures());
        String last = failures.removeLast();
        failures.add(last
                + (runsClassesConcurrently ? own : seeds)
                        .stream()
                                .filter(line -> !last.contains(line))
                                .limit(SEED_LINES_MAX)
                                .map(line -> "\n" + line)
                                .collect(Collectors.joining()));
        return new Outcome(outcome.passed(), outcome.skipped(), failures);
    }

    /** Ends an idle JVM. Returns a failure if what its classes have shared, such as a broker, does not close without an error. */
    Optional<String> stop() throws IOException, InterruptedException {
        child.process().getOutputStream().close();
        if (!child.process().waitFor(EXIT_TIMEOUT)) {
            String stacks = child.stacks();
            child.kill();
            return Optional.of("The JVM of " + kind.module() + " does not exit after its last class. " + stacks);
        }
        return child.process().exitValue() == 0 ? Optional.empty() : Optional.of(exitReport());
    }
}
