package io.millrace.benchmarks.compare;

import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Counts what the disk does for the same lasting load on several numbers of active partitions. Each request has one record for each of the next 20
 * partitions. It is sent when the one before is acknowledged, so no two requests can share a flush.
 */
final class ActivePartitions {
    private static final String NAME = "Lasting load";
    private static final String CRASH = "Start after a crash";
    private static final int RECORDS_PER_REQUEST = 20;
    private static final int RECORD_BYTES = 1_000;

    private final List<Integer> sizes = Options.numbers("partitions");
    private final int requests = Options.positiveNumber("requests");
    private final ResultTable results = new ResultTable(
            sizes.stream().map(ActivePartitions::column).toList(),
            sizes.stream()
                    .skip(1)
                    .map(size -> new ResultTable.Ratio(column(size), column(sizes.getFirst())))
                    .toList());

    ResultTable run() throws Exception {
        if (sizes.stream().anyMatch(size -> size < RECORDS_PER_REQUEST)) {
            throw new IllegalArgumentException("--partitions must be at least " + RECORDS_PER_REQUEST
                    + ", because each request writes to so many, not " + sizes);
        }
        if (Options.selects("loads", NAME)) {
            for (int partitions : sizes) {
                measure(partitions);
            }
        }
        if (Options.selects("loads", CRASH)) {
            for (int partitions : sizes) {
                measureCrash(partitions);
            }
        }
        return results;
    }

    private static String column(int partitions) {
        return String.format(Locale.ROOT, "%,d partitions", partitions);
    }

    /** The first record of each partition creates files, and does not count. The stop flushes whatever the broker has postponed. */
    private void measure(int partitions) throws Exception {
        String column = column(partitions);
        try (var broker = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), 1)) {
            broker.start();
            ServerProcesses process = broker.processes();
            LoadTopic topic = broker.createTopic(partitions, Map.of());
            send(broker, topic, Math.ceilDiv(partitions, RECORDS_PER_REQUEST));

            DiskCounts before = process.diskCounts();
            double cpuSeconds = process.cpuSeconds();
            long start = System.nanoTime();
            Histogram nanos = send(broker, topic, requests);
            results.add(NAME + ": requests/s", column, requests * 1e9 / (System.nanoTime() - start));
            results.add(NAME + ": p99, ms", column, ApplicationClients.p99Ms(nanos));
            results.add(NAME + ": longest request, ms", column, nanos.getMaxValue() / 1e6);
            results.add(NAME + ": CPU-ms per request", column, 1e3 * (process.cpuSeconds() - cpuSeconds) / requests);
            add(NAME, column, process.diskCounts().since(before));
            process.stop(0);
            add(NAME + " and stop", column, process.diskCounts().since(before));
        }
    }

    /** Kills the broker at the end of the same load, when its journal is longest. The segments stay in the page cache. */
    private void measureCrash(int partitions) throws Exception {
        String column = column(partitions);
        try (var broker = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), 1)) {
            broker.start();
            send(broker, broker.createTopic(partitions, Map.of()), requests);
            try (Stream<Path> files = Files.find(
                    broker.processes().directory(),
                    4,
                    (file, _) -> file.toString().endsWith(".journal"))) {
                results.add(
                        CRASH + ": journal, MB",
                        column,
                        files.mapToLong(file -> file.toFile().length()).sum() / 1e6);
            }
            results.add(CRASH + ": s", column, broker.crashAndStart());
            results.add(CRASH + ": CPU-s", column, broker.processes().cpuSeconds());
        }
    }

    private void add(String name, String column, DiskCounts counts) {
        results.add(name + ": disk flushes per request", column, counts.flushes() / requests);
        results.add(name + ": disk writes per request", column, counts.writes() / requests);
        results.add(
                name + ": bytes written per byte",
                column,
                counts.writtenBytes() / requests / RECORDS_PER_REQUEST / RECORD_BYTES);
    }

    /** Returns the times until the acknowledgements. */
    private static Histogram send(MeasuredCluster broker, LoadTopic topic, int count) throws IOException {
        MemoryRecords batch = EncodedProduce.randomBatch(1, RECORD_BYTES);
        var nanos = new Histogram(3);
        try (WireConnection connection = broker.connect()) {
            for (long request = 0; request < count; request++) {
                long first = request * RECORDS_PER_REQUEST;
                Map<Integer, MemoryRecords> batches = new HashMap<>();
                IntStream.range(0, RECORDS_PER_REQUEST)
                        .forEach(i -> batches.put((int) ((first + i) % topic.partitions()), batch));
                var produce = LeaderClient.produceRequest(topic.name(), batches, 60_000);
                long start = System.nanoTime();
                var response = connection.call(produce, 9, new ProduceResponseData());
                nanos.recordValue(System.nanoTime() - start);
                response.responses().stream()
                        .flatMap(each -> each.partitionResponses().stream())
                        .forEach(partition -> WireConnection.requireSuccess(partition.errorCode()));
            }
        }
        return nanos;
    }
}
