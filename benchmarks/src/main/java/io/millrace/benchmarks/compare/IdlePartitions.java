package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.EncodedProduce;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Measures what one busy partition costs among few and among many idle ones, which a consumer and the followers fetch in the same sessions. */
final class IdlePartitions {
    private static final int FEW = 10;
    private static final ProduceLoad ONE_RECORD = new ProduceLoad(1, 100, 1, true);
    private static final long INTERVAL_NANOS = 5_000_000;

    private final int brokers = Options.oneOrThreeBrokers();
    private final Duration period = Options.seconds("seconds");
    private final ResultTable results =
            new ResultTable(List.of("Few", "Many"), List.of(new ResultTable.Ratio("Many", "Few")));

    ResultTable run() throws Exception {
        measure("Few", FEW);
        measure("Many", Options.number("size"));
        return results;
    }

    private void measure(String column, int partitions) throws Exception {
        try (var cluster = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), brokers)) {
            cluster.start();
            LoadTopic topic = cluster.createTopic(partitions, Map.of());
            ServerProcesses processes = cluster.processes();
            try (var threads = new LoadThreads()) {
                threads.start(() -> consume(topic, threads));
                threads.start(() -> produce(topic, threads));
                threads.awaitBytes(1);
                Thread.sleep(Options.seconds("warm-up"));
                for (int round = 0; round < Options.number("rounds"); round++) {
                    double before = processes.cpuSeconds() - processes.compilerSeconds();
                    long start = System.nanoTime();
                    double recordsPerSecond =
                            1e6 * threads.measure(processes, period).mbPerSecond();
                    double seconds = processes.cpuSeconds() - processes.compilerSeconds() - before;
                    results.add("Records/s", column, recordsPerSecond);
                    results.add("Cores without the compiler", column, seconds * 1e9 / (System.nanoTime() - start));
                }
            }
        }
    }

    /** Writes to the first partition. */
    private static void produce(LoadTopic topic, LoadThreads threads) throws IOException {
        ByteBuffer request = ONE_RECORD.request(topic).to(0);
        try (var connection = LoopbackChannel.connect(topic.leaderPorts().getFirst())) {
            while (threads.isRunning()) {
                long start = System.nanoTime();
                connection.send(request);
                EncodedProduce.awaitAcknowledgement(connection);
                LockSupport.parkNanos(start + INTERVAL_NANOS - System.nanoTime());
            }
        }
    }

    /** Counts each record as one byte. */
    private static void consume(LoadTopic topic, LoadThreads threads) throws IOException {
        try (var consumer = new FetchingConsumer(topic, false)) {
            while (threads.isRunning()) {
                consumer.poll((_, _, _) -> threads.moved(1));
            }
        }
    }
}
