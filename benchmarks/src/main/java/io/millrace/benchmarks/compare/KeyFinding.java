package io.millrace.benchmarks.compare;

import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.ProducePipeline;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** Finds one key in many topics, with {@code millrace find} and with kcat and grep, while a producer writes to another topic. */
final class KeyFinding {
    private static final String KCAT = "kcat and grep";
    private static final String FIRST = "First search";
    private static final String LATER = "Later search";
    private static final String QUIET = "No search";
    private static final int PARTITIONS = 3;
    private static final int BATCH_BYTES = 256 << 10;
    private static final int REQUESTS_IN_FLIGHT = 8;
    private static final int RECORDS_PER_TRACE = 2;
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ResultTable results = new ResultTable(
            List.of(QUIET, KCAT, FIRST, LATER),
            List.of(new ResultTable.Ratio(KCAT, FIRST), new ResultTable.Ratio(FIRST, QUIET)));
    private final int topics = Options.positiveNumber("topics");
    private final int recordBytes = Options.positiveNumber("record-bytes");
    private final long recordsPerTopic =
            Math.max(RECORDS_PER_TRACE, Options.positiveNumber("megabytes") * 1_000_000L / topics / recordBytes);

    ResultTable run() throws Exception {
        try (var cluster = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), 1)) {
            cluster.start();
            String probe = cluster.createTopic(1, Map.of()).name();
            for (int round = 0; round < Options.number("rounds"); round++) {
                // New topics have no filters.
                List<LoadTopic> filled = new ArrayList<>();
                for (int i = 0; i < topics; i++) {
                    filled.add(cluster.createTopic(PARTITIONS, false));
                }
                List<String> names = filled.stream().map(LoadTopic::name).toList();
                fill(cluster, names);
                measure(cluster.bootstrapServers(), probe, names);
                try (WireConnection connection = cluster.connect()) {
                    measureWithoutCommand(call -> send(connection, call), names);
                }
                for (LoadTopic topic : filled) {
                    cluster.deleteTopic(topic);
                }
            }
        }
        return results;
    }

    /** Each topic gets the same batches, which is several times as fast as a producer. Returns when they are on the disk. */
    private void fill(MeasuredCluster cluster, List<String> names) throws Exception {
        long startNanos = System.nanoTime();
        var random = new Random(1);
        int batchRecords = Math.max(1, BATCH_BYTES / recordBytes);
        try (WireConnection connection = cluster.connect()) {
            var pipeline = new ProducePipeline(connection, REQUESTS_IN_FLIGHT);
            for (long first = 0; first < recordsPerTopic; first += batchRecords) {
                MemoryRecords batch = MemoryRecords.withRecords(
                        Compression.NONE,
                        LongStream.range(first, Math.min(recordsPerTopic, first + batchRecords))
                                .mapToObj(number -> order(number, random))
                                .toArray(SimpleRecord[]::new));
                int partition = (int) (first / batchRecords % PARTITIONS);
                for (String topic : names) {
                    pipeline.send(EncodedProduce.once(topic, partition, batch, LoopbackChannel.CLIENT_ID), _ -> {});
                }
            }
            pipeline.flush();
        }
        var _ = ServerProcesses.run(
                "sync", "--file-system", Options.path("data").toString());
        System.err.printf("Filled the topics in %.0f s%n", (System.nanoTime() - startNanos) / 1e9);
    }

    /** A topic has each key once, and every second record has a trace id of its own. */
    private SimpleRecord order(long number, Random random) {
        String value =
                "{\"total\":" + number % 997 + ",\"note\":\"" + "x".repeat(Math.max(0, recordBytes - 80)) + "\"}";
        var headers = new RecordHeaders();
        if (number % RECORDS_PER_TRACE == 0) {
            String trace = HexFormat.of().toHexDigits(random.nextLong()).repeat(2);
            headers.add("traceparent", Utils.utf8("00-" + trace + "-00f067aa0ba902b7-01"));
        }
        return new SimpleRecord(
                System.currentTimeMillis(), Utils.utf8(key(number)), Utils.utf8(value), headers.toArray());
    }

    private static String key(long number) {
        return "order-" + number + "-a";
    }

    private void measure(String address, String probe, List<String> names) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", address, "linger.ms", 0);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            Callable<Object> rest = () -> {
                Thread.sleep(Options.seconds("seconds"));
                return topics;
            };
            latencies(producer, probe, rest); // warms up the producer
            results.add("Producer's p99, ms", QUIET, ResultTable.quantile(latencies(producer, probe, rest), 0.99));
            String launcher = Options.path("clone").resolve("millrace").toString();
            // Without a group, kcat takes one topic.
            String kcat =
                    "for t in ${2//,/ }; do kcat -b $1 -t $t -C -e -q -K ' ' -X fetch.wait.max.ms=10 | grep -F \"$3 \"; done";
            String find = "\"$0\" find -b $1 --topic $2 --key $3 --timeout 60 2>/dev/null";
            long wanted = recordsPerTopic / 2;
            for (String column : List.of(KCAT, FIRST, LATER)) {
                String key = key(column.equals(LATER) ? wanted - 1 : wanted);
                String[] command = {
                    "bash", "-c", column.equals(KCAT) ? kcat : find, launcher, address, String.join(",", names), key
                };
                List<Double> latencies = latencies(producer, probe, () -> time(column, command, key));
                results.add("Producer's p99, ms", column, ResultTable.quantile(latencies, 0.99));
            }
        }
    }

    private long time(String column, String[] command, String key) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        String output = ServerProcesses.run(command);
        results.add("Seconds, with the start of the command", column, (System.nanoTime() - startNanos) / 1e9);
        long found = output.lines().filter(line -> line.contains(key + ' ')).count();
        if (found != topics) {
            throw new IOException(column + " has found " + found + " records instead of " + topics);
        }
        return found;
    }

    private static Optional<OperationReply> send(WireConnection connection, OperationCall call) {
        try {
            return OperationReply.in(connection.call(call.request(), 1, new IncrementalAlterConfigsResponseData()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A later search as the console runs it. Its summary has the size of the filters. */
    private void measureWithoutCommand(OperationClient broker, List<String> names) throws InterruptedException {
        var query = new FindQuery(
                "", key(0), "", List.of(), "", names, Optional.empty(), Optional.empty(), false, FindQuery.LIMIT_MAX);
        var request = new FindCall.Request(query, "", FindCall.USUAL_PATIENCE_MS);
        long startNanos = System.nanoTime();
        FindCall.Page page = broker.call(FindCall.TYPE, request);
        while (!page.isLast()) {
            Thread.sleep(page.waitMs());
            page = broker.call(FindCall.TYPE, request.after(page));
        }
        results.add("Seconds, without the start", LATER, (System.nanoTime() - startNanos) / 1e9);
        double dataBytes = (double) recordsPerTopic * topics * recordBytes;
        results.add("Read, % of the data", LATER, 100 * page.summary().readBytes() / dataBytes);
        results.add("Filters, % of the data", LATER, 100 * page.summary().filterBytes() / dataBytes);
    }

    /** Sends 200 records a second while a task runs. Returns the ms from the time at which each was due to its acknowledgement. */
    private static List<Double> latencies(KafkaProducer<String, String> producer, String topic, Callable<Object> task)
            throws Exception {
        List<Double> latencies = Collections.synchronizedList(new ArrayList<>());
        var running = new FutureTask<>(task);
        Thread.ofPlatform().start(running);
        long dueNanos = System.nanoTime();
        do {
            long sentNanos = dueNanos;
            var _ = producer.send(
                    new ProducerRecord<>(topic, "probe"),
                    (_, _) -> latencies.add((System.nanoTime() - sentNanos) / 1e6));
            dueNanos += PROBE_INTERVAL_NANOS;
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        } while (!running.isDone());
        producer.flush();
        running.get();
        return List.copyOf(latencies);
    }
}
