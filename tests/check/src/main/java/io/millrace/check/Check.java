package io.millrace.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Runs a suite in the clone that is the working directory. {@code ./check} passes the {@link Options}, and has written {@code started} and
 * {@code missing-tools.txt} to the directory of the logs.
 */
final class Check {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final int WRONG_OPTIONS_EXIT_CODE = 2;

    private Check() {}

    static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly)));
        try {
            System.exit(
                    run(Options.parse(List.of(arguments)), List.of(arguments).contains("--list")) ? 0 : 1);
        } catch (InvalidSelectionException e) {
            System.err.println("check: " + e.getMessage());
            System.exit(WRONG_OPTIONS_EXIT_CODE);
        }
    }

    private static boolean run(Options options, boolean onlyLists)
            throws IOException, InterruptedException, ExecutionException {
        List<TestModule> modules = TestModule.all(ROOT);
        var times = RecordedTimes.read(
                ROOT.resolve("tests/check/times"), options.suite().orElse(Suite.SYSTEM));
        List<Job> jobs = Suites.withPreparations(times.part(jobs(modules, options), options.part()));
        if (onlyLists) {
            jobs.forEach(job -> System.out.printf(
                    "%6.1f s  %s (%d) %s%n",
                    times.seconds(job),
                    job.test().name(),
                    job.test().methods().size(),
                    String.join(" ", job.properties())));
            return true;
        }

        Map<String, TestModule> byName = modules.stream().collect(Collectors.toMap(TestModule::name, each -> each));
        var queue = new JobQueue(
                jobs,
                times::seconds,
                name -> Objects.requireNonNull(byName.get(name)).runsClassesConcurrently());
        var report = new Report(System.out, jobs.size(), options::commandToRepeat);
        var settings = new Runner.Settings(
                ROOT,
                options.logs(),
                Slots.of(options.jobs(), Runtime.getRuntime().availableProcessors()),
                Duration.ofSeconds(Long.parseLong(Objects.requireNonNull(System.getenv("CHECK_TIMEOUT")))));
        new Runner(settings, byName, queue, report).run();

        Files.write(options.logs().resolve("times.txt"), report.times());
        Instant started =
                Files.getLastModifiedTime(options.logs().resolve("started")).toInstant();
        return report.summarise(
                Files.readAllLines(options.logs().resolve("missing-tools.txt")),
                "1".equals(System.getenv("CHECK_STRICT")),
                Duration.between(started, Instant.now()));
    }

    private static List<Job> jobs(List<TestModule> modules, Options options) throws IOException {
        var sources = new ArrayList<>(Discovery.scripts(ROOT));
        var discovered = new ArrayList<>(sources);
        for (TestModule module : modules) {
            List<TestClass> classes = module.sources();
            sources.addAll(classes);
            var candidates = classes.stream()
                    .filter(each -> options.only().isEmpty()
                            || options.only().stream().map(TestClass::classOf).anyMatch(each::isCoveredBy))
                    .toList();
            if (module.isBuilt() && !candidates.isEmpty()) {
                discovered.addAll(Discovery.tests(module, candidates));
            }
        }
        var suites = new Suites(Files.readAllLines(ROOT.resolve("tests/check/suites.txt")), options.seed());
        suites.validate(sources, discovered);
        return suites.jobs(discovered, options);
    }
}
