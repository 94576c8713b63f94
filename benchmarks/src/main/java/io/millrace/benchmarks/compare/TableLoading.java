package io.millrace.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes JSON of 1.2 KB into an Iceberg table in a directory, with millrace table and with Apache's sink. Times include the start of each process. */
final class TableLoading {
    private static final String TABLE = "millrace table";
    private static final String SINK = "Apache's sink";
    private static final int PARTITIONS = 6;
    private static final JsonMapper JSON = new JsonMapper();

    private final ResultTable results =
            new ResultTable(List.of(SINK, TABLE), List.of(new ResultTable.Ratio(TABLE, SINK)));
    private final int size = Options.number("size");
    private String address = "";

    ResultTable run() throws Exception {
        BrokerProgram broker = BrokerProgram.millrace(false).with("group.initial.rebalance.delay.ms=0\n");
        try (MeasuredCluster cluster = new MeasuredCluster(broker, Options.number("port"), 1)) {
            cluster.start();
            address = cluster.bootstrapServers();
            String today = cluster.createTopic(PARTITIONS, Map.of()).name();
            String year = cluster.createTopic(PARTITIONS, Map.of("retention.ms", "-1"))
                    .name();
            produce(today, size, Duration.ZERO);
            produce(year, size, Duration.ofDays(365));
            for (int round = 0; round < Options.number("rounds"); round++) {
                if (Options.selects("servers", "Sink")) {
                    measureSink(today, "sink" + round);
                }
                measureBacklog("Backlog", today, "today" + round);
                measureGrouping(today, "today" + round);
                measureBacklog("Backlog of 365 days", year, "year" + round);
                measureVisibility(cluster.createTopic(PARTITIONS, Map.of()).name(), "live" + round);
            }
        }
        return results;
    }

    /** Spreads the times of the records over a period that ends now. */
    private void produce(String topic, int count, Duration period) {
        var random = new SplittableRandom(1);
        long startMs = System.currentTimeMillis() - period.toMillis();
        Map<String, Object> config = Map.of("bootstrap.servers", address, "batch.size", 256 << 10, "linger.ms", 50);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < count; n++) {
                long timeMs = startMs + period.toMillis() * n / count;
                var _ = producer.send(new ProducerRecord<>(topic, null, timeMs, "order-" + n, order(n, random)));
            }
        }
    }

    /** Has 31 fields: numbers, text that repeats, and random ids. */
    private static String order(int n, SplittableRandom random) {
        var json =
                new StringBuilder("{\"id\":" + n + ",\"service\":\"service-" + n % 17 + "\",\"paid\":" + (n % 3 == 0));
        for (int field = 0; field < 9; field++) {
            json.append(",\"amount_" + field + "\":" + random.nextInt(100_000) + ".25")
                    .append(",\"trace_" + field + "\":\"" + HexFormat.of().toHexDigits(random.nextLong()) + '"')
                    .append(",\"note_" + field + "\":\"The order of the customer " + random.nextInt(1_000)
                            + " has left the warehouse in time\"");
        }
        return json.append(",\"address\":{\"city\":\"city-" + n % 997 + "\"}}").toString();
    }

    private List<String> millrace(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(Options.path("clone").resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--bootstrap", address, "--timeout", "60"));
        return command;
    }

    private List<String> create(String topic, String table, String option) {
        return millrace(
                "table",
                "create",
                table,
                "--topic",
                topic,
                "--location",
                Options.path("data").resolve(table).toString(),
                option);
    }

    private void measureBacklog(String load, String topic, String table) throws IOException, InterruptedException {
        var timed = TimedCommand.run(create(topic, table, "--once"));
        if (rows(table) != size) {
            throw new IOException("The table has " + rows(table) + " rows instead of " + size);
        }
        add(load, TABLE, timed.seconds(), timed.peakMb());
    }

    private void add(String load, String program, double seconds, double peakMb) {
        results.add(load + ": thousand records per second", program, size / seconds / 1e3);
        results.add(load + ": peak memory, MB", program, peakMb);
    }

    private void measureGrouping(String topic, String table) throws IOException, InterruptedException {
        String query =
                "SELECT value.service, count(*) AS n, sum(value.amount_0)::DOUBLE AS total FROM %s GROUP BY 1 ORDER BY 1";
        var overTopic = TimedCommand.run(millrace("sql", "--json", query.formatted('"' + topic + '"')));
        var overTable = TimedCommand.run(millrace("sql", "--json", query.formatted("iceberg." + table + " AS value")));
        if (!overTable.lines().equals(overTopic.lines())) {
            throw new IOException("The table has given " + overTable.lines() + ", and the topic " + overTopic.lines());
        }
        results.add("Grouping over the topic: seconds", TABLE, overTopic.seconds());
        results.add("Grouping over the table: seconds", TABLE, overTable.seconds());
        results.add("Grouping: topic ÷ table", TABLE, overTopic.seconds() / overTable.seconds());
    }

    /** The record comes at the start of an interval, so it waits the longest. */
    private void measureVisibility(String topic, String table) throws Exception {
        try (var writer = new ServerProcesses(Options.path("data"), "writer")) {
            writer.start(create(topic, table, "--interval=" + Options.number("seconds") + 's'));
            writer.await(
                    "the writer",
                    () -> Files.readString(writer.outputs().getFirst()).contains("Writing"));
            produce(topic, 1, Duration.ZERO);
            long start = System.nanoTime();
            writer.await("the row", () -> rows(table) == 1);
            results.add("Longest time until a row is visible: seconds", TABLE, (System.nanoTime() - start) / 1e9);
        }
    }

    /**
     * The sink has two tasks, no partitions by day, and a short interval, so that it hardly waits for its last commit. An idle task answers the
     * sink's coordinator only once in {@code offset.flush.interval.ms}, whose default would add a minute.
     */
    private void measureSink(String topic, String table) throws Exception {
        try (var worker = new ServerProcesses(Options.path("data"), "sink")) {
            Path home = worker.directory();
            Path settings = Files.writeString(
                    home.resolve("worker.properties"), """
                    bootstrap.servers=%s
                    listeners=http://127.0.0.1:%d
                    offset.storage.file.filename=%s/offsets
                    offset.flush.interval.ms=500
                    plugin.discovery=service_load
                    key.converter=org.apache.kafka.connect.storage.StringConverter
                    value.converter=org.apache.kafka.connect.json.JsonConverter
                    value.converter.schemas.enable=false
                    consumer.max.poll.records=2048
                    """.formatted(address, Options.number("port") + 59, home));
            Path connector =
                    Files.writeString(home.resolve("sink.properties"), """
                    name=%1$s
                    connector.class=org.apache.iceberg.connect.IcebergSinkConnector
                    tasks.max=2
                    topics=%2$s
                    iceberg.tables=lake.%1$s
                    iceberg.tables.auto-create-enabled=true
                    iceberg.catalog.type=hadoop
                    iceberg.catalog.warehouse=file://%3$s
                    iceberg.catalog.lock.acquire-interval-ms=50
                    iceberg.control.commit.interval-ms=2000
                    iceberg.control.commit.timeout-ms=5000
                    iceberg.kafka.bootstrap.servers=%4$s
                    """.formatted(table, topic, home, address));
            String jars = Files.readString(Options.path("clone").resolve("benchmarks/iceberg-sink/target/classpath"))
                    .strip();
            Path metadata = home.resolve("lake/" + table + "/metadata");
            long start = System.nanoTime();
            worker.start(List.of(
                    ServerProcesses.jdkTool("java"),
                    "-Xmx1g",
                    "-XX:+UseParallelGC",
                    "-Dlog4j2.level=INFO",
                    "-cp",
                    jars,
                    "org.apache.kafka.connect.cli.ConnectStandalone",
                    settings.toString(),
                    connector.toString()));
            worker.await("the rows of the sink", () -> {
                String version =
                        Files.readString(metadata.resolve("version-hint.text")).strip();
                return rows(metadata.resolve('v' + version + ".metadata.json")) >= size;
            });
            add(
                    "Backlog",
                    SINK,
                    (System.nanoTime() - start) / 1e9,
                    TimedCommand.peakMb(worker.pids().getFirst()));
        }
    }

    private static long rows(String table) throws IOException {
        Path latest = Options.path("data").resolve(table + "/metadata/millrace.latest");
        return rows(Path.of(Files.readString(latest).strip().replaceFirst("^file://", "")));
    }

    private static long rows(Path metadataFile) throws IOException {
        JsonNode table = JSON.readTree(metadataFile.toFile());
        return table.path("snapshots")
                .valueStream()
                .filter(snapshot -> snapshot.path("snapshot-id").equals(table.path("current-snapshot-id")))
                .mapToLong(snapshot -> snapshot.at("/summary/total-records").asLong())
                .sum();
    }
}
