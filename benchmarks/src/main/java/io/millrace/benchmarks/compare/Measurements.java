package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ObjDoubleConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The loads that {@link Comparison} puts on each cluster. */
final class Measurements {
    private static final String CPU = "CPU-s per GB";
    private static final int PARTITIONS = 16;
    private static final long FETCHED_BYTES_MAX = 1_000_000_000;
    private static final Duration SETTLING = Duration.ofMillis(300);

    interface Load {
        /** Reports each figure with its unit. */
        void run(MeasuredCluster servers, LoadTopic topic, ObjDoubleConsumer<String> figures) throws Exception;
    }

    interface Topics {
        LoadTopic create(MeasuredCluster servers) throws Exception;
    }

    record Point(String name, Topics topics, Load load, int uncountedFactor) {
        Point(String name, boolean durable, Load load) {
            this(name, servers -> servers.createTopic(PARTITIONS, durable), load, 1);
        }

        /** For a load with few requests per broker and round. The compilers would take a tenth or more of the CPU in the rounds that count. */
        Point warmedLonger(int factor) {
            return new Point(name, topics, load, factor);
        }

        void measure(MeasuredCluster servers, ObjDoubleConsumer<String> figures) throws Exception {
            LoadTopic topic = topics.create(servers);
            ServerProcesses.run("sync");
            load.run(servers, topic, figures);
            servers.deleteTopic(topic);
        }
    }

    private final FullPageCache pageCache;
    private final Duration period;

    Measurements(FullPageCache pageCache, Duration period) {
        this.pageCache = pageCache;
        this.period = period;
    }

    List<Point> ofOneBroker() {
        return List.of(
                new Point("10,000 records/s, `memory`", false, this::deliver),
                new Point("10,000 records/s, `disk`", true, this::deliver),
                new Point("16 KB batches, `disk`", true, flushed(ProduceLoad.USUAL)).warmedLonger(4),
                new Point("1 MB batches, `disk`", true, flushed(ProduceLoad.LARGE_BATCHES)).warmedLonger(4),
                new Point("16 KB batches, `memory`", false, burst(ProduceLoad.USUAL)),
                new Point("1 MB batches, `memory`", false, burst(ProduceLoad.LARGE_BATCHES)),
                new Point("Fetch from the page cache", false, this::fetch));
    }

    List<Point> ofThreeBrokers() {
        return List.of(
                new Point("Three brokers, 16 KB batches, `memory`", false, burst(ProduceLoad.USUAL)).warmedLonger(4),
                new Point("Three brokers, 1 MB batches, `memory`", false, burst(ProduceLoad.LARGE_BATCHES))
                        .warmedLonger(10));
    }

    /** Both programs have their defaults, so only Millrace flushes. With a consumer, only the bytes that have reached it count. */
    List<Point> ofBulkData() {
        Topics withDefaults = servers -> servers.createTopic(PARTITIONS, Map.of());
        List<Point> points = new ArrayList<>();
        for (var size : List.of(
                Map.entry("16 KB", ProduceLoad.USUAL),
                Map.entry("128 KB", ProduceLoad.MEDIUM_BATCHES),
                Map.entry("1 MB", ProduceLoad.LARGE_BATCHES))) {
            String name = "Bulk, " + size.getKey();
            points.add(new Point(name, withDefaults, flushed(size.getValue()), 1));
            points.add(new Point(name + ", with a consumer", withDefaults, consumed(size.getValue()), 1));
        }
        return points;
    }

    private Load consumed(ProduceLoad load) {
        return (servers, topic, figures) -> {
            LoadThreads.Rates rates;
            try (var _ = pageCache.fill();
                    var _ = load.start(topic, new Recorder(1));
                    var consumers = new LoadThreads()) {
                for (int leader : Set.copyOf(topic.leaderPorts())) {
                    consumers.start(() -> consume(new FetchingConsumer(topic, leader, false), consumers));
                }
                consumers.await(SETTLING, Long.MAX_VALUE);
                rates = consumers.measure(servers.processes(), period);
            }
            figures.accept(CPU, rates.cpuSecondsPerGb());
            figures.accept("MB/s", rates.mbPerSecond());
        };
    }

    /** Sends many small requests, so that the servers' code is compiled. */
    static Point warmUp(Duration time) {
        return new Point("Warm-up", false, (servers, topic, _) -> {
            try (LoadThreads threads = new ProduceLoad(2, 1024, 5, true).start(topic, new Recorder(1))) {
                threads.measure(servers.processes(), time);
            }
        });
    }

    private Load flushed(ProduceLoad load) {
        return produce(load, () -> Long.MAX_VALUE);
    }

    /** Ends before write-back. In a fixed time only the faster servers would reach that, and their tail latency would look worse. */
    private Load burst(ProduceLoad load) {
        return produce(load, FullPageCache::burstBytes);
    }

    /** @param writtenBytesMax of all replicas together */
    private Load produce(ProduceLoad load, Callable<Long> writtenBytesMax) {
        return (servers, topic, figures) -> {
            var latenciesNanos = new Recorder(3);
            LoadThreads.Rates rates;
            Histogram measuredNanos;
            try (var _ = pageCache.fill();
                    LoadThreads threads = load.start(topic, latenciesNanos)) {
                long bytesMax = writtenBytesMax.call() / topic.replicas();
                threads.await(SETTLING, bytesMax / 4);
                latenciesNanos.reset();
                rates = threads.measure(servers.processes(), period, bytesMax);
                measuredNanos = latenciesNanos.getIntervalHistogram();
            }
            // After the load, which would go on while output to a file waits for write-back.
            figures.accept(CPU, rates.cpuSecondsPerGb());
            figures.accept("MB/s", rates.mbPerSecond());
            if (load.equals(ProduceLoad.LARGE_BATCHES)) {
                figures.accept("acknowledgement p99.9, ms", measuredNanos.getValueAtPercentile(99.9) / 1e6);
            }
        };
    }

    /** The topic has 1 GB, or less for a measurement of less than a second. */
    private void fetch(MeasuredCluster servers, LoadTopic topic, ObjDoubleConsumer<String> figures) throws Exception {
        long bytes = Math.min(FETCHED_BYTES_MAX, FETCHED_BYTES_MAX * period.toMillis() / 1000);
        try (LoadThreads threads = ProduceLoad.USUAL.start(topic, new Recorder(1))) {
            threads.awaitBytes(bytes);
        }
        ServerProcesses.run("sync");
        try (var threads = new LoadThreads()) {
            threads.start(() -> consume(new FetchingConsumer(topic, true), threads));
            threads.awaitBytes(2 * bytes);
            figures.accept(CPU, threads.measure(servers.processes(), period).cpuSecondsPerGb());
        }
    }

    private static void consume(FetchingConsumer consumer, LoadThreads threads) throws IOException {
        try (consumer) {
            while (threads.isRunning()) {
                consumer.poll((_, _, bytes) -> threads.moved(bytes));
            }
        }
    }

    /** Takes longer than other loads, so that it meets the work that a broker does only every few seconds. */
    private void deliver(MeasuredCluster servers, LoadTopic topic, ObjDoubleConsumer<String> figures) throws Exception {
        try (var _ = pageCache.fillForSlowLoad()) {
            Histogram latenciesNanos = new DeliveryLoad(topic, period.multipliedBy(4)).run();
            figures.accept("delivery p99, ms", latenciesNanos.getValueAtPercentile(99) / 1e6);
        }
    }
}
