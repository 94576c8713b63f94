package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Counts the errors of each service in JSON log lines: with SQL on a topic, with SQL on a local file, and with kcat and jq. Times include the start of each command. */
final class SqlGrouping {
    private static final String TOPIC = "SQL on the topic";
    private static final String FILE = "SQL on a file";
    private static final String JQ = "kcat and jq";
    private static final int PARTITIONS = 6;

    private final ResultTable results = new ResultTable(
            List.of(JQ, FILE, TOPIC), List.of(new ResultTable.Ratio(JQ, TOPIC), new ResultTable.Ratio(TOPIC, FILE)));
    private final Path file = Options.path("data").resolve("lines.jsonl");

    ResultTable run() throws Exception {
        try (MeasuredCluster cluster = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), 1)) {
            cluster.start();
            for (int lines : List.of(Options.number("size") / 10, Options.number("size"))) {
                String topic = cluster.createTopic(PARTITIONS, Map.of()).name();
                Set<String> expected = produce(cluster.bootstrapServers(), topic, lines);
                for (int round = 0; round < Options.number("rounds"); round++) {
                    for (String program : List.of(JQ, FILE, TOPIC)) {
                        if (Options.selects("loads", program)) {
                            measure(program, command(program, cluster.bootstrapServers(), topic), lines, expected);
                        }
                    }
                }
            }
        }
        return results;
    }

    /** Fills the topic and the file. Returns the lines of the right result. */
    private Set<String> produce(String address, String topic, int lines) throws IOException {
        Map<String, Integer> errors = new HashMap<>();
        Map<String, Object> config = Map.of("bootstrap.servers", address, "batch.size", 256 << 10, "linger.ms", 50);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                Writer copy = Files.newBufferedWriter(file)) {
            for (int n = 0; n < lines; n++) {
                boolean isError = n % 10 == 0;
                String service = "service-" + n % 17;
                String line = "{\"level\":\"" + (isError ? "ERROR" : "INFO") + "\",\"service\":\"" + service
                        + "\",\"millis\":" + n % 997 + ",\"request\":{\"method\":\"GET\",\"path\":\"/orders/" + n
                        + "\"},\"message\":\"The request of customer " + n % 100_003 + " has ended\"}";
                var _ = producer.send(new ProducerRecord<>(topic, line));
                copy.append(line).append('\n');
                if (isError) {
                    errors.merge(service, 1, Integer::sum);
                }
            }
        }
        return errors.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.toSet());
    }

    private List<String> command(String program, String address, String topic) {
        if (program.equals(JQ)) {
            return List.of(
                    "bash",
                    "-o",
                    "pipefail",
                    "-c",
                    "kcat -b $0 -t $1 -C -e -q | jq -r 'select(.level == \"ERROR\").service' | LC_ALL=C sort | uniq -c",
                    address,
                    topic);
        }
        String table = program.equals(TOPIC) ? '"' + topic + '"' : "'" + file + "' AS value";
        return List.of(
                Options.path("clone").resolve("millrace").toString(),
                "sql",
                "SELECT count(*), value.service FROM " + table + " WHERE value.level = 'ERROR' GROUP BY ALL",
                "--bootstrap",
                address,
                "--timeout",
                "60");
    }

    private void measure(String program, List<String> command, int lines, Set<String> expected)
            throws IOException, InterruptedException {
        var timed = TimedCommand.run(command);
        results.add(lines + " lines: seconds", program, timed.seconds());
        if (!program.equals(JQ)) {
            results.add(lines + " lines: peak memory, MB", program, timed.peakMb());
        }
        Set<String> counts = timed.lines().stream()
                .filter(line -> line.contains("service-"))
                .map(line -> line.strip().replaceAll(" +", " "))
                .collect(Collectors.toSet());
        if (!counts.equals(expected)) {
            throw new IOException(program + " has counted " + counts + " instead of " + expected);
        }
    }
}
