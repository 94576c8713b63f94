package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Measures a continuous query beside Kafka Streams. Both copy two fields of every tenth JSON log line to another topic, exactly once. */
final class ContinuousFilter {
    private static final String SQL = "millrace sql";
    private static final String STREAMS = "Kafka Streams";
    private static final int PARTITIONS = 6;
    private static final int LINES_PER_ERROR = 10;

    private final ResultTable results =
            new ResultTable(List.of(STREAMS, SQL), List.of(new ResultTable.Ratio(SQL, STREAMS)));
    private final int lines = Options.number("size");

    ResultTable run() throws Exception {
        BrokerProgram broker = BrokerProgram.millrace(false).with("group.initial.rebalance.delay.ms=0\n");
        try (MeasuredCluster cluster = new MeasuredCluster(broker, Options.number("port"), 1)) {
            cluster.start();
            String input = cluster.createTopic(PARTITIONS, Map.of()).name();
            produce(cluster.bootstrapServers(), input);
            for (int round = 0; round < Options.number("rounds"); round++) {
                measure(cluster, input, STREAMS);
                measure(cluster, input, SQL);
            }
        }
        return results;
    }

    private void produce(String address, String topic) {
        Map<String, Object> config = Map.of("bootstrap.servers", address, "batch.size", 256 << 10, "linger.ms", 50);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < lines; n++) {
                String line = "{\"level\":\"" + (n % LINES_PER_ERROR == 0 ? "ERROR" : "INFO")
                        + "\",\"service\":\"service-" + n % 17
                        + "\",\"millis\":" + n % 997 + ",\"request\":{\"method\":\"GET\",\"path\":\"/orders/" + n
                        + "\"},\"message\":\"The request of customer " + n % 100_003 + " has ended\"}";
                var _ = producer.send(new ProducerRecord<>(topic, "host-" + n % 1_009, line));
            }
        }
    }

    private static List<String> command(String program, String address, String input, String output) {
        return program.equals(STREAMS)
                ? List.of(
                        ServerProcesses.jdkTool("java"),
                        "-Xmx1g",
                        "-XX:+UseParallelGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StreamsFilter.class.getName(),
                        address,
                        input,
                        output)
                : List.of(
                        Options.path("clone").resolve("millrace").toString(),
                        "sql",
                        "SELECT key, value.service, value.message FROM \"" + input + "\" WHERE value.level = 'ERROR'",
                        "--into",
                        output,
                        "--group",
                        output,
                        "--bootstrap",
                        address,
                        "--timeout",
                        "60");
    }

    /** Measures from the start of the process until a consumer has all committed results. */
    private void measure(MeasuredCluster cluster, String input, String program) throws Exception {
        String output = cluster.createTopic(PARTITIONS, Map.of()).name();
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                lines);
        try (var process = new ServerProcesses(Options.path("data"), "filter");
                var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition(output, index))
                    .toList());
            AtomicInteger missing = new AtomicInteger(Math.ceilDiv(lines, LINES_PER_ERROR));
            long start = System.nanoTime();
            process.start(command(program, cluster.bootstrapServers(), input, output));
            process.await(
                    "the results of " + program,
                    () -> missing.addAndGet(
                                    -consumer.poll(Duration.ofMillis(100)).count())
                            == 0);
            results.add("Filter: thousand records per second", program, lines * 1e6 / (System.nanoTime() - start));
            results.add("Filter: CPU, µs per record", program, process.cpuSeconds() * 1e6 / lines);
            results.add("Filter: resident memory, MB", program, process.residentMb());
        }
    }
}
