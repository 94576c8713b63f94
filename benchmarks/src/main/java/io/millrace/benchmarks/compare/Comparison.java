package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Puts the same loads on Apache Kafka and Millrace in turn, so that both see the same state of the machine. */
final class Comparison {
    private static final String START = "Start to the first answer, ms";

    private final int rounds = Options.number("rounds");
    private final int uncounted = Options.number("uncounted");
    private final int port = Options.number("port");
    private final int brokers = Options.oneOrThreeBrokers();
    private final Duration period = Options.seconds("seconds");
    private final Duration warmUp = Options.seconds("warm-up");
    private final List<BrokerProgram> programs = BrokerProgram.selected();
    private final ResultTable results = BrokerProgram.table(programs);
    private final Random order = new Random(1);

    ResultTable run() throws Exception {
        var mode = FullPageCache.Mode.parse(Options.text("page-cache"));
        if (brokers == 1 && Options.selects("loads", START)) {
            measureStarts();
        }
        try (var pageCache = new FullPageCache(Options.path("data"), mode)) {
            var measurements = new Measurements(pageCache, period);
            List<Measurements.Point> points = Stream.of(
                            brokers == 1 ? measurements.ofOneBroker() : measurements.ofThreeBrokers(),
                            measurements.ofBulkData())
                    .flatMap(List::stream)
                    .filter(point -> Options.selects("loads", point.name()))
                    .toList();
            if (!points.isEmpty()) {
                pageCache.probe();
                measureLoads(points);
            }
        }
        return results;
    }

    /** Round 0 does not count: it reads the programs into the page cache. */
    private void measureStarts() throws Exception {
        for (int round = uncounted > 0 ? 0 : 1; round <= rounds; round++) {
            for (BrokerProgram program : programs) {
                try (var broker = new MeasuredCluster(program, port, 1)) {
                    double startMs = broker.start();
                    if (round > 0) {
                        results.add(START, program.name(), startMs);
                        Thread.sleep(period.multipliedBy(3));
                        results.add(
                                "Idle memory, MB",
                                program.name(),
                                broker.processes().residentMb());
                    }
                }
            }
        }
    }

    private void measureLoads(List<Measurements.Point> points) throws Exception {
        List<MeasuredCluster> clusters = new ArrayList<>();
        try {
            for (BrokerProgram program : programs) {
                System.err.println("Warming up " + program.name());
                clusters.add(new MeasuredCluster(program, port + BrokerProgram.PORTS * clusters.size(), brokers));
                clusters.getLast().start();
                Measurements.warmUp(warmUp.multipliedBy(brokers)).measure(clusters.getLast(), (_, _) -> {});
            }
            for (Measurements.Point point : points) {
                measure(point, clusters);
            }
        } finally {
            for (MeasuredCluster cluster : clusters) {
                cluster.close();
            }
        }
    }

    /**
     * The first rounds do not count: the servers compile the code that is new for this point. The order changes with each round, because a server gets the
     * memory that the one before it has freed, and shares the cores with its compiler.
     */
    private void measure(Measurements.Point point, List<MeasuredCluster> clusters) throws Exception {
        for (int round = 0; round < point.uncountedFactor() * uncounted; round++) {
            for (MeasuredCluster cluster : clusters) {
                point.measure(cluster, (_, _) -> {});
            }
        }
        for (int round = 1; round <= rounds; round++) {
            List<MeasuredCluster> shuffled = new ArrayList<>(clusters);
            Collections.shuffle(shuffled, order);
            for (MeasuredCluster cluster : shuffled) {
                point.measure(cluster, (unit, value) -> results.add(point.name() + ": " + unit, cluster.name(), value));
            }
        }
    }
}
