package io.millrace.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The main class of a {@link WorkerJvm}. Each line of its input is the path of a file that names a class and its methods. The worker runs
 * them on a thread of their own, replaces the file with the {@link Outcome}, and prints {@link #FINISHED} and the path.
 *
 * <p>All classes run in one launcher session, so that they can share what is in its store. The end of the input closes it.
 */
final class Worker {
    static final String FINISHED = "check: finished ";

    /** The queue decides what runs side by side, so this parameter of JUnit is always off. */
    static final String PARALLEL_EXECUTION = "junit.jupiter.execution.parallel.enabled";

    private Worker() {}

    static void main() {
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.setIn(InputStream.nullInputStream());
        PrintStream replies = System.out;
        System.setOut(System.err);
        int exitCode = 0;
        try (LauncherSession session = LauncherFactory.openSession()) {
            requests.lines().map(Path::of).forEach(file -> {
                var thread = new Thread(
                        () -> serve(session.getLauncher(), file, replies),
                        file.getFileName().toString());
                thread.setUncaughtExceptionHandler((_, failure) -> {
                    System.err.println(stackTrace(failure));
                    Runtime.getRuntime().halt(1); // JUnit only passes on errors such as OutOfMemoryError
                });
                thread.start();
            });
        } catch (RuntimeException | Error failure) {
            System.err.println(stackTrace(failure));
            exitCode = 1;
        }
        System.exit(exitCode); // tests may have left threads behind
    }

    private static void serve(Launcher launcher, Path file, PrintStream replies) {
        try {
            List<String> lines = Files.readAllLines(file);
            Outcome outcome = run(launcher, lines.getFirst(), Set.copyOf(lines.subList(1, lines.size())));
            Thread.interrupted(); // a test may have left the flag set, which would close the file
            outcome.write(file);
            replies.println(FINISHED + file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the methods with these unique ids on the calling thread. */
    static Outcome run(Launcher launcher, String className, Set<String> methodIds) {
        PostDiscoveryFilter chosen = test ->
                FilterResult.includedIf(methodIds.contains(test.getUniqueId().toString()));
        var results = new Results();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(className))
                        .filters(chosen)
                        .configurationParameter(PARALLEL_EXECUTION, "false")
                        .build(),
                results);
        return results.passed + results.skipped.size() + results.failures.size() == 0
                ? Outcome.failure("No test of " + className + " has run.")
                : new Outcome(results.passed, results.skipped, results.failures);
    }

    private static String stackTrace(Throwable failure) {
        var text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    /** Collects the results of one class, and logs the time of each method. A failure of a container counts as that of one test. */
    private static final class Results implements TestExecutionListener {
        private final List<String> skipped = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();
        private int passed;
        private long startNanos;

        @Override
        public void executionSkipped(TestIdentifier test, String reason) {
            skipped.add(name(test) + ": " + reason);
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            startNanos = System.nanoTime();
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            switch (result.getStatus()) {
                case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
                case ABORTED ->
                    skipped.add(name(test) + ": "
                            + result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
                case FAILED -> {
                    failures.add(name(test) + "\n"
                            + result.getThrowable().map(Worker::stackTrace).orElse(""));
                    System.err.println("check: failed: " + failures.getLast());
                }
            }
            if (test.isTest()) {
                System.err.println("check: " + (System.nanoTime() - startNanos) / 1_000_000 + " ms " + name(test));
            }
        }

        private static String name(TestIdentifier test) {
            if (test.getSource().orElse(null) instanceof MethodSource method) {
                String name = method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
                return test.getDisplayName().startsWith(method.getMethodName() + "(")
                        ? name
                        : name + " " + test.getDisplayName();
            }
            return test.getDisplayName();
        }
    }
}
