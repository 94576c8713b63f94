package io.millrace.benchmarks.compare;

import static io.millrace.benchmarks.compare.MeasuredCluster.BASELINE;
import static io.millrace.benchmarks.compare.MeasuredCluster.KAFKA;
import static io.millrace.benchmarks.compare.MeasuredCluster.MILLRACE;

import io.millrace.benchmarks.compare.ResultTable.Ratio;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Measures Apache Kafka, Millrace and the floor in turn, so that all see the same state of the machine. Started by benchmarks/beside-kafka. */
public final class Comparison {
    private static final String START = "Start to the first answer, ms";
    private static final Duration IDLE = Duration.ofSeconds(3);

    private final int rounds = Integer.parseInt(setting("ROUNDS", "7"));
    private final int uncounted = Integer.parseInt(setting("UNCOUNTED", "3"));
    private final int port = Integer.parseInt(setting("PORT", "19400"));
    private final Predicate<String> points =
            Pattern.compile(setting("POINTS", ".")).asPredicate();
    private final Predicate<String> servers =
            Pattern.compile(setting("SERVERS", ".")).asPredicate();
    private final Map<String, BrokerPrograms> programs = new LinkedHashMap<>();
    private final Random order = new Random(1);
    private final ResultTable results;
    private final Path work;

    private Comparison(Path root, Path work) {
        this.work = work;
        programs.put(KAFKA, new BrokerPrograms(root));
        programs.put(MILLRACE, new BrokerPrograms(root));
        var ratios = new ArrayList<>(List.of(new Ratio(MILLRACE, KAFKA), new Ratio(Floor.NAME, KAFKA)));
        String baseline = setting("BASELINE", "");
        if (!baseline.isEmpty()) {
            programs.put(BASELINE, new BrokerPrograms(Path.of(baseline)));
            ratios.add(new Ratio(MILLRACE, BASELINE));
        }
        var columns = new ArrayList<>(programs.keySet());
        columns.add(Floor.NAME);
        this.results = new ResultTable(columns, ratios);
    }

    /** Takes the clone and a directory for the data. */
    public static void main(String[] args) throws Exception {
        new Comparison(Path.of(args[0]), Path.of(args[1])).run();
    }

    static String setting(String variable, String defaultValue) {
        return System.getenv().getOrDefault(variable, defaultValue);
    }

    private void run() throws Exception {
        var mode = FullPageCache.Mode.parse(setting("FILL_CACHE", "yes"));
        if (points.test(START)) {
            measureStarts();
        }
        try (var pageCache = new FullPageCache(work, mode)) {
            if (pageCache.probe() != mode) {
                System.out.println("This machine does not keep a full page cache, so one is emulated.\n");
            }
            var measurements =
                    new Measurements(pageCache, Duration.ofSeconds(Long.parseLong(setting("DURATION", "1"))));
            measureLoads(1, measurements.ofOneBroker());
            measureLoads(3, measurements.ofThreeBrokers());
        } finally {
            System.out.print(results.markdown());
        }
    }

    /** Round 0 does not count: it reads the programs into the page cache. */
    private void measureStarts() throws Exception {
        for (int round = 0; round <= rounds; round++) {
            for (String name : programs.keySet().stream().filter(servers).toList()) {
                try (var broker = new MeasuredCluster(name, work, port, 1)) {
                    double startMs = start(broker);
                    if (round > 0) {
                        results.add(START, name, startMs);
                        Thread.sleep(IDLE);
                        results.add("Idle memory, MB", name, broker.processes().residentMb());
                    }
                }
            }
        }
    }

    private void measureLoads(int brokers, List<Measurements.Point> all) throws Exception {
        List<Measurements.Point> chosen =
                all.stream().filter(point -> points.test(point.name())).toList();
        if (chosen.isEmpty()) {
            return;
        }
        try (var kafka = new MeasuredCluster(KAFKA, work, port, brokers);
                var millrace = new MeasuredCluster(MILLRACE, work, port + 10, brokers);
                var floor = new Floor(work, port + 20, brokers > 1);
                var baseline = new MeasuredCluster(BASELINE, work, port + 30, brokers)) {
            List<Contender> contenders = new ArrayList<>();
            for (MeasuredCluster cluster : List.of(kafka, baseline, millrace)) {
                if (programs.containsKey(cluster.name()) && servers.test(cluster.name())) {
                    System.err.println("Warming up " + brokers + " × " + cluster.name());
                    start(cluster);
                    Measurements.warmUp(Duration.ofSeconds(brokers * Long.parseLong(setting("WARM", "15"))))
                            .measure(cluster, (_, _) -> {});
                    contenders.add(cluster);
                }
            }
            if (servers.test(floor.name())) {
                floor.start();
                contenders.add(floor);
            }
            for (Measurements.Point point : chosen) {
                measure(point, contenders, point.uncountedFactor() * uncounted);
            }
        }
    }

    /** Returns the milliseconds until the first answer. */
    private double start(MeasuredCluster cluster) throws Exception {
        return cluster.start(Objects.requireNonNull(programs.get(cluster.name())));
    }

    /**
     * The first rounds do not count: the servers compile the code that is new for this point. The order changes with each round, because a server gets the
     * memory that the one before it has freed, and shares the cores with its compiler.
     */
    private void measure(Measurements.Point point, List<Contender> contenders, int uncountedRounds) throws Exception {
        for (int round = 0; round < uncountedRounds; round++) {
            for (Contender contender : contenders) {
                point.measure(contender, (_, _) -> {});
            }
        }
        for (int round = 1; round <= rounds; round++) {
            List<Contender> shuffled = new ArrayList<>(contenders);
            Collections.shuffle(shuffled, order);
            for (Contender contender : shuffled) {
                point.measure(
                        contender, (unit, value) -> results.add(point.name() + ": " + unit, contender.name(), value));
            }
        }
    }
}
