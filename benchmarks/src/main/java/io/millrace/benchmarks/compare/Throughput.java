package io.millrace.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs {@code millrace bench} against each server, and dd on the same disk. */
final class Throughput {
    private final List<BrokerProgram> programs = BrokerProgram.selected();
    private final ResultTable results = BrokerProgram.table(programs);
    private final int brokers = Options.oneOrThreeBrokers();

    ResultTable run() throws Exception {
        for (int round = 0; round < Options.number("rounds"); round++) {
            for (BrokerProgram program : programs) {
                results.add("dd with a flush for each 8 MB, MB/s", program.name(), diskMbPerSecond());
                try (var cluster = new MeasuredCluster(program, Options.number("port"), brokers)) {
                    cluster.start();
                    measure(cluster);
                }
            }
        }
        return results;
    }

    private void measure(MeasuredCluster cluster) throws IOException, InterruptedException {
        String output = ServerProcesses.run(
                Options.path("clone").resolve("millrace").toString(),
                "bench",
                "--json",
                "--timeout=60",
                "--bootstrap=" + cluster.bootstrapServers(),
                "--replication-factor=" + brokers,
                "--duration=" + Options.number("seconds"),
                "--warmup=" + Options.number("warm-up"));
        System.err.print(output);
        JsonNode result = new ObjectMapper().readTree(output.lines().toList().getLast());
        double rate = result.required("recordsPerSecond").asDouble();
        double recordBytes = result.required("batchBytes").asDouble()
                / result.required("recordsPerBatch").asDouble();
        results.add("Logs of all replicas, MB/s", cluster.name(), rate * recordBytes * brokers / 1e6);
        results.add("Records of 100 bytes per second", cluster.name(), rate);
        results.add(
                "Acknowledged after, p99 in ms",
                cluster.name(),
                result.requiredAt("/latencyMs/p99").asDouble());
        results.add(
                "Cores of the client",
                cluster.name(),
                result.required("clientCores").asDouble());
        results.add(
                "Measured seconds", cluster.name(), result.required("seconds").asDouble());
    }

    /** Writes 32 MB for each second of the measurement. */
    private static double diskMbPerSecond() throws IOException, InterruptedException {
        Path file = Options.path("data").resolve("dd");
        int blocks = 4 * Options.number("seconds");
        long start = System.nanoTime();
        ServerProcesses.run("dd", "if=/dev/zero", "of=" + file, "bs=8MB", "count=" + blocks, "oflag=dsync");
        double rate = Files.size(file) * 1e3 / (System.nanoTime() - start);
        Files.delete(file);
        return rate;
    }
}
