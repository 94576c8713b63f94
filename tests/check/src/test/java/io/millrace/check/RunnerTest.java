package io.millrace.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the static classes below in real JVMs. Neither Maven nor {@code ./check} runs static nested classes by itself. */
@Tag("system")
class RunnerTest {
    private static final Duration NO_TIMEOUT = Duration.ofMinutes(3);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Path root;

    RunnerTest(@TempDir Path root) {
        this.root = root;
    }

    @ResourceLock("disk")
    static class Mixed {
        @Test
        void passes() {
            assertThat(Mixed.class.desiredAssertionStatus()).isTrue();
            assertThat(System.getProperty("given")).isEqualTo("yes");
        }

        @Test
        void fails() {
            System.out.println("Repeat with -Dseed=" + 6 * 7);
            assertThat("left").isEqualTo("right");
        }

        @Nested
        @Tag("system")
        class Inner {
            @Test
            @ResourceLock("network")
            void lacksProgram() {
                abort("kcat is not installed");
            }
        }
    }

    static class Passing {
        @Test
        void passes() {
            System.out.println("pid " + ProcessHandle.current().pid());
        }
    }

    static class AlsoPassing extends Passing {}

    static class BrokenSetup extends Passing {
        @BeforeAll
        static void start() {
            assertThat(false).as("no broker").isTrue();
        }
    }

    static class Exiting {
        @Test
        void exits() {
            System.exit(0);
        }
    }

    static class Hanging {
        @Test
        void waitsForEver() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @ExtendWith(FailsAtClose.class)
    static class Sharing extends Passing {}

    static class FailsAtClose implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            AutoCloseable broker = () -> {
                throw new AssertionError("leaked a buffer");
            };
            context.getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL)
                    .put("broker", broker);
        }
    }

    private static TestClass discover(Class<?> type) {
        return Discovery.tests("module", List.of(type.getName())).getFirst();
    }

    private TestClass script(String name, String body) throws IOException {
        Path file = Files.createDirectories(root.resolve(TestClass.SCRIPTS)).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return TestClass.script(name);
    }

    /** Runs the tests one at a time in their order, and returns the report before its summary. */
    private Report run(Duration timeout, TestClass... tests) throws Exception {
        Files.writeString(
                Files.createDirectories(root.resolve("module/target")).resolve("test.classpath"),
                System.getProperty("java.class.path"));
        var module = new TestModule("module", root.resolve("module"), List.of("-XX:TieredStopAtLevel=1"), false);
        var jobs = Stream.of(tests)
                .map(test -> new Job(test, List.of("-Dgiven=yes"), Set.of()))
                .toList();
        var report = new Report(new PrintStream(output, true, UTF_8), jobs.size(), _ -> "the command");
        var settings = new Runner.Settings(root, root, new Slots(1, 1), timeout);
        new Runner(settings, Map.of("module", module), new JobQueue(jobs, _ -> 1, _ -> false), report).run();
        return report;
    }

    private String summary(Report report, boolean passes) {
        assertThat(report.summarise(List.of(), false, Duration.ZERO)).isEqualTo(passes);
        return output.toString(UTF_8);
    }

    @Test
    void discoversTagsAndLocksOfNestedClasses() {
        assertThat(discover(Mixed.class).methods())
                .hasSize(3)
                .filteredOn(method -> method.tags().contains("system"))
                .singleElement()
                .returns("lacksProgram", TestClass.Method::name)
                .returns(Set.of("disk", "network"), TestClass.Method::locks);
    }

    @Test
    void reportsFailuresWithSeedsAndSkipsWithReasons() throws Exception {
        Report report = run(NO_TIMEOUT, discover(Mixed.class), discover(BrokenSetup.class));

        assertThat(summary(report, false))
                .contains("-- Mixed#fails", "Repeat with -Dseed=42", "no broker", "Repeat it with: the command")
                .contains("skipped: Inner#lacksProgram: kcat is not installed")
                .endsWith("1 passed, 2 failed, 1 skipped\n");
    }

    @Test
    void runsOnlyTheChosenMethodsAndKeepsTheJvm() throws Exception {
        TestClass mixed = discover(Mixed.class);
        var passing = mixed.methods().stream()
                .filter(method -> method.name().equals("passes"))
                .toList();

        Report report = run(
                NO_TIMEOUT,
                discover(Passing.class),
                new TestClass(mixed.module(), mixed.name(), passing),
                discover(AlsoPassing.class));

        assertThat(summary(report, true)).endsWith("3 passed, 0 failed, 0 skipped\n");
        assertThat(Files.readAllLines(root.resolve("module-1.log")))
                .filteredOn(line -> line.startsWith("pid "))
                .hasSize(2);
    }

    @Test
    void failsClassOfWhichNothingRuns() throws Exception {
        Report report = run(NO_TIMEOUT, new TestClass("module", Passing.class.getName(), List.of()));

        assertThat(summary(report, false)).contains("No test of ");
    }

    @Test
    void exitOfJvmFailsItsClassAndTheNextClassGetsAnother() throws Exception {
        Report report = run(NO_TIMEOUT, discover(Exiting.class), discover(Passing.class));

        assertThat(summary(report, false))
                .contains("has exited with code 0")
                .endsWith("1 passed, 1 failed, 0 skipped\n");
    }

    /** The limit includes the start of the JVM. */
    @Test
    void printsStacksOfHungTest() throws Exception {
        Report report = run(Duration.ofSeconds(20), discover(Hanging.class));

        assertThat(summary(report, false)).contains("has not ended within 20 s", "Hanging.waitsForEver(");
    }

    @Test
    void failsIfSharedResourceDoesNotClose() throws Exception {
        Report report = run(NO_TIMEOUT, discover(Sharing.class));

        assertThat(summary(report, false)).contains("leaked a buffer").endsWith("1 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void scriptsPassFailOrSkipByTheirExitCode() throws Exception {
        Report report = run(
                NO_TIMEOUT,
                script("good", "cat"),
                script("bad", "echo wrong format; exit 3"),
                script("absent", "echo no Node; exit 77"));

        assertThat(summary(report, false))
                .contains("Exit code 3\nwrong format", "skipped: absent: no Node")
                .endsWith("1 passed, 1 failed, 1 skipped\n");
    }

    @Test
    void killsHungScript() throws Exception {
        Report report = run(Duration.ofMillis(100), script("hung", "tail -f /dev/null"));

        assertThat(summary(report, false)).contains("has not ended within");
    }

    @Test
    void missingToolsFailOnlyStrictRun() throws Exception {
        Report report = run(NO_TIMEOUT, script("good", "true"));

        assertThat(report.summarise(List.of("tests with kcat"), false, Duration.ZERO))
                .isTrue();
        assertThat(report.summarise(List.of("tests with kcat"), true, Duration.ZERO))
                .isFalse();
        assertThat(output.toString(UTF_8))
                .contains("skipped: tests with kcat")
                .endsWith("1 passed, 1 failed, 0 skipped\n");
    }
}
