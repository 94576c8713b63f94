package io.millrace.benchmarks.compare;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures Apache Kafka, Millrace and the floor in turn, so that all see the same state of the machine. Started by benchmarks/beside-kafka. */
public final class Comparison {
    private static final String START = "Start to the first answer, ms";
    private static final Duration IDLE = Duration.ofSeconds(3);

    private final int rounds = Integer.parseInt(setting("ROUNDS", "3"));
    private final int port = Integer.parseInt(setting("PORT", "19400"));
    private final Predicate<String> points =
            Pattern.compile(setting("POINTS", ".")).asPredicate();
    private final Predicate<String> servers =
            Pattern.compile(setting("SERVERS", ".")).asPredicate();
    private final ResultTable results = new ResultTable(MeasuredCluster.KAFKA, MeasuredCluster.MILLRACE, Floor.NAME);
    private final BrokerPrograms programs;
    private final Path work;

    private Comparison(Path root, Path work) {
        this.programs = new BrokerPrograms(root);
        this.work = work;
    }

    /** Takes the clone and a directory for the data. */
    public static void main(String[] args) throws Exception {
        new Comparison(Path.of(args[0]), Path.of(args[1])).run();
    }

    static String setting(String variable, String defaultValue) {
        return System.getenv().getOrDefault(variable, defaultValue);
    }

    private void run() throws Exception {
        if (points.test(START)) {
            measureStarts();
        }
        try (var pageCache = new PageCacheFiller(work)) {
            pageCache.fill();
            if (!pageCache.staysFull()) {
                System.out.println("This machine does not keep a full page cache, so producers meet free memory.\n");
            }
            var measurements =
                    new Measurements(pageCache, Duration.ofSeconds(Long.parseLong(setting("DURATION", "2"))));
            measureLoads(1, measurements.ofOneBroker());
            measureLoads(3, measurements.ofThreeBrokers());
        } finally {
            System.out.print(results.markdown());
        }
    }

    /** Round 0 does not count: it reads the programs into the page cache. */
    private void measureStarts() throws Exception {
        for (int round = 0; round <= rounds; round++) {
            for (String name : Stream.of(MeasuredCluster.KAFKA, MeasuredCluster.MILLRACE)
                    .filter(servers)
                    .toList()) {
                try (var broker = new MeasuredCluster(name, work, port, 1)) {
                    double startMs = broker.start(programs);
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
        try (var kafka = new MeasuredCluster(MeasuredCluster.KAFKA, work, port, brokers);
                var millrace = new MeasuredCluster(MeasuredCluster.MILLRACE, work, port + 10, brokers);
                var floor = new Floor(work, port + 20, brokers > 1)) {
            for (MeasuredCluster cluster : List.of(kafka, millrace)) {
                if (servers.test(cluster.name())) {
                    System.err.println("Warming up " + brokers + " × " + cluster.name());
                    cluster.start(programs);
                    Measurements.warmUp(Duration.ofSeconds(brokers * Long.parseLong(setting("WARM", "15"))))
                            .measure(cluster, (_, _) -> {});
                }
            }
            floor.start();
            List<Contender> contenders = Stream.of(kafka, millrace, floor)
                    .filter(each -> servers.test(each.name()))
                    .toList();
            for (Measurements.Point point : chosen) {
                measure(point, contenders);
            }
        }
    }

    /** Round 0 does not count: the servers compile the code that is new for this point. */
    private void measure(Measurements.Point point, List<Contender> contenders) throws Exception {
        for (Contender contender : contenders) {
            point.measure(contender, (_, _) -> {});
        }
        for (int round = 1; round <= rounds; round++) {
            for (Contender contender : contenders) {
                point.measure(
                        contender, (unit, value) -> results.add(point.name() + ": " + unit, contender.name(), value));
            }
        }
    }
}
