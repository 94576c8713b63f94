package io.millrace.benchmarks.compare;

import static io.millrace.benchmarks.compare.ApplicationClients.p99Ms;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Puts the loads of applications on Apache Kafka and on Millrace, both with their default settings: TLS, consumer groups and Kafka's Java
 * clients. All clusters and their clients run all the time, and the clients send in short turns. So a change of the machine's speed affects all
 * programs alike.
 */
final class Applications {

    /** The first load also warms up what all loads use, in the brokers and in the clients. */
    private static final int FIRST_WARM_UP_FACTOR = 3;

    /** The start of a turn does not count for this part of its length: the clients refill their pipelines, and the processors their caches. */
    private static final int SETTLING_DIVISOR = 5;

    /** The turn in which the disk is counted is longer, because it starts and ends with a write-back of all pages. */
    private static final int DISK_TURN_FACTOR = 3;

    private final int brokers = Options.oneOrThreeBrokers();
    private final int ratePercent =
            Integer.parseInt(Options.matching("rate-percent", "[1-9]\\d{0,3}", "from 1 to 9999"));
    private final int rounds = Options.number("rounds");
    private final Duration period = Options.positiveSeconds("seconds");
    private final Duration warmUp = Options.seconds("warm-up");
    private final FullPageCache.Mode pageCacheMode = FullPageCache.Mode.parse(Options.text("page-cache"));
    private final List<BrokerProgram> programs = BrokerProgram.selected();
    private final ResultTable results = BrokerProgram.table(programs);
    private boolean isWarm;

    /** A cluster with the clients of one load. */
    private record Side(MeasuredCluster cluster, LoadTopic topic, ApplicationClients clients) {
        ServerProcesses brokers() {
            return cluster.processes();
        }
    }

    ResultTable run() throws Exception {
        List<ApplicationLoad> loads = selectedLoads();
        if (loads.isEmpty()) {
            return results;
        }
        try (var resources = new Resources()) {
            FullPageCache pageCache = resources.add(new FullPageCache(Options.path("data"), pageCacheMode));
            pageCache.probe();
            List<MeasuredCluster> clusters = new ArrayList<>();
            for (BrokerProgram program : programs) {
                System.err.println("Starting " + program.name());
                int port = Options.number("port") + BrokerProgram.PORTS * clusters.size();
                clusters.add(resources.add(new MeasuredCluster(program.withTls(), port, brokers)));
                clusters.getLast().start();
            }
            for (ApplicationLoad load : loads) {
                measure(load, clusters, pageCache);
            }
        }
        return results;
    }

    /** The loads with many partitions come last, because they leave larger heaps behind. */
    private List<ApplicationLoad> selectedLoads() {
        return Stream.of(
                        ApplicationLoad.atFixedRates(brokers).stream(),
                        Stream.of(ApplicationLoad.smallRecords()),
                        Options.numbers("partitions").stream().map(count -> ApplicationLoad.wide(brokers, count)))
                .flatMap(loads -> loads)
                .filter(load -> Options.selects("loads", load.name()))
                .map(load -> load.atPercentOfRate(ratePercent))
                .toList();
    }

    private void measure(ApplicationLoad load, List<MeasuredCluster> clusters, FullPageCache pageCache)
            throws Exception {
        System.err.println("Warming up " + load.name());
        List<Side> sides = new ArrayList<>();
        try (var resources = new Resources()) {
            for (MeasuredCluster cluster : clusters) {
                LoadTopic topic = cluster.createTopic(load.partitions(), Map.of());
                sides.add(new Side(
                        cluster, topic, resources.add(new ApplicationClients(load, topic, cluster.tlsClient()))));
            }
            for (Side side : sides) {
                side.clients.start(side.brokers());
                side.clients.pause(side.brokers());
            }
            warmUp(sides);
            try (var _ = pageCache.fillForSlowLoad()) {
                measureRounds(load, sides);
            }
            if (load.hasFixedRate()) {
                for (Side side : sides) {
                    countAtTheDisk(load, side);
                }
            }
        }
        for (Side side : sides) {
            side.cluster.deleteTopic(side.topic);
        }
    }

    private void warmUp(List<Side> sides) throws Exception {
        Duration left = warmUp.multipliedBy(isWarm ? 1 : FIRST_WARM_UP_FACTOR);
        isWarm = true;
        for (; left.isPositive(); left = left.minus(period)) {
            for (Side side : sides) {
                side.clients.resume();
                side.clients.measure(side.brokers(), period);
                side.clients.pause(side.brokers());
            }
        }
    }

    /**
     * Each round has one turn of each program. Every other round runs backwards, so that a steady change of the machine's speed favours none. Work
     * that a program postpones until its turn is over, such as that of its compilers, has a row of its own.
     */
    private void measureRounds(ApplicationLoad load, List<Side> sides) throws Exception {
        for (int round = 0; round < rounds; round++) {
            double[] cpuSeconds = new double[sides.size()];
            double[] seconds = new double[sides.size()];
            for (Side side : round % 2 == 0 ? sides : sides.reversed()) {
                double[] before = cpuSeconds(sides);
                long start = System.nanoTime();
                measureTurn(load, side);
                double[] after = cpuSeconds(sides);
                for (int other = 0; other < sides.size(); other++) {
                    if (!sides.get(other).equals(side)) {
                        cpuSeconds[other] += after[other] - before[other];
                        seconds[other] += (System.nanoTime() - start) / 1e9;
                    }
                }
            }
            for (int i = 0; sides.size() > 1 && i < sides.size(); i++) {
                results.add(
                        load.name() + ": cores between its turns",
                        sides.get(i).cluster.name(),
                        cpuSeconds[i] / seconds[i]);
            }
        }
    }

    private static double[] cpuSeconds(List<Side> sides) {
        return sides.stream().mapToDouble(side -> side.brokers().cpuSeconds()).toArray();
    }

    private void measureTurn(ApplicationLoad load, Side side) throws Exception {
        side.clients.resume();
        side.clients.measure(side.brokers(), period.dividedBy(SETTLING_DIVISOR));
        KernelCounts before = side.brokers().counts();
        long recordsBefore = side.clients.acknowledgedRecords();
        ApplicationClients.Window window = side.clients.measure(side.brokers(), period);
        Map<String, Double> counts = side.brokers().counts().since(before);
        double units = load.units(side.clients.acknowledgedRecords() - recordsBefore);
        side.clients.pause(side.brokers());

        String row = load.name() + ": ";
        String column = side.cluster.name();
        if (load.hasFixedRate()) {
            results.add(row + "records/s", column, window.recordsPerSecond());
            results.add(row + "cores", column, window.cores());
            results.add(row + "cores without the compiler", column, window.cores() - window.compilerCores());
            results.add(row + "delivery p99, ms", column, p99Ms(window.deliveryNanos()));
            counts.forEach((name, count) -> results.add(row + name + " per " + load.unit(), column, count / units));
        } else {
            results.add(row + "highest rate, records/s", column, window.recordsPerSecond());
            results.add(row + "CPU-s per million", column, 1e6 * window.cores() / window.recordsPerSecond());
        }
    }

    private void countAtTheDisk(ApplicationLoad load, Side side) throws Exception {
        DiskCounts before = side.brokers().diskCounts();
        long recordsBefore = side.clients.acknowledgedRecords();
        side.clients.resume();
        side.clients.measure(side.brokers(), period.multipliedBy(DISK_TURN_FACTOR));
        side.clients.pause(side.brokers());
        DiskCounts counts = side.brokers().diskCounts().since(before);
        long records = side.clients.acknowledgedRecords() - recordsBefore;

        String column = side.cluster.name();
        results.add(load.name() + ": disk flushes per " + load.unit(), column, counts.flushes() / load.units(records));
        results.add(
                load.name() + ": bytes written per byte",
                column,
                counts.writtenBytes() / records / load.records().bytes() / side.topic.replicas());
    }
}
