package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Recorder;

/** Measures sending over HTTP with wrk: single records beside a server that only answers 200, and NDJSON beside the Kafka port. Then runs {@link OpenStreams}. */
final class HttpSending {
    private static final String HTTP = "HTTP API";
    private static final String REFERENCE = "Reference";
    private static final int PARTITIONS = 4;
    private static final int RECORD_BYTES = 1024;
    private static final int LINES = 100;

    private final ResultTable results =
            new ResultTable(List.of(HTTP, REFERENCE), List.of(new ResultTable.Ratio(HTTP, REFERENCE)));
    private final Path files = Options.path("clone").resolve("benchmarks/http");
    private final int httpPort = Options.number("port") + BrokerProgram.PORTS;
    private final int nettyPort = httpPort + 1;

    ResultTable run() throws Exception {
        MeasuredCluster.requireFree(httpPort);
        MeasuredCluster.requireFree(nettyPort);
        // Requests that are left when wrk ends must not create the deleted topic again.
        BrokerProgram program =
                BrokerProgram.millrace(false).with("http.listen=" + httpPort + "\nauto.create.topics.enable=false\n");
        try (var cluster = new MeasuredCluster(program, Options.number("port"), 1);
                var netty = new ServerProcesses(Options.path("data"), "netty")) {
            cluster.start();
            netty.start(List.of(
                    ServerProcesses.jdkTool("java"),
                    "-cp",
                    Options.path("clone") + "/packages/distribution/target/millrace/lib/*",
                    files.resolve("AnswerOk.java").toString(),
                    Integer.toString(nettyPort)));
            netty.await("the Netty server", () -> {
                new Socket(InetAddress.getLoopbackAddress(), nettyPort).close();
                return true;
            });
            for (int round = Options.seconds("warm-up").isZero() ? 1 : 0; round <= Options.number("rounds"); round++) {
                measure(cluster, netty, round > 0);
            }
        }
        try (var streams = new OpenStreams(httpPort)) {
            streams.measure(program, results, HTTP);
        }
        return results;
    }

    private void measure(MeasuredCluster cluster, ServerProcesses netty, boolean counts) throws Exception {
        Duration period = Options.seconds(counts ? "seconds" : "warm-up");
        LoadTopic topic = cluster.createTopic(PARTITIONS, true);
        var onlyAnswered = post(netty, nettyPort, topic, 1, period);
        var single = post(cluster.processes(), httpPort, topic, 1, period);
        var lines = post(cluster.processes(), httpPort, topic, LINES, period);
        cluster.deleteTopic(topic);
        topic = cluster.createTopic(PARTITIONS, true);
        LoadThreads.Rates kafka;
        try (LoadThreads threads = new ProduceLoad(LINES, RECORD_BYTES, 64, false).start(topic, new Recorder(1))) {
            kafka = threads.measure(cluster.processes(), period);
        }
        cluster.deleteTopic(topic);
        if (counts) {
            add(HTTP, single, lines);
            add(REFERENCE, onlyAnswered, kafka);
        }
    }

    private void add(String column, LoadThreads.Rates single, LoadThreads.Rates batches) {
        results.add("Single records beside Netty: requests/s", column, single.mbPerSecond() * 1e6 / RECORD_BYTES);
        results.add(
                "Single records beside Netty: CPU, µs per request",
                column,
                single.cpuSecondsPerGb() * RECORD_BYTES / 1e3);
        results.add("NDJSON beside the Kafka port: MB/s", column, batches.mbPerSecond());
        results.add("NDJSON beside the Kafka port: CPU, s per GB", column, batches.cpuSecondsPerGb());
    }

    /** A rate needs a response, so a period without any is repeated with twice the length. */
    private LoadThreads.Rates post(ServerProcesses server, int port, LoadTopic topic, int lines, Duration period)
            throws Exception {
        double cpu = server.cpuSeconds();
        long seconds = Math.max(1, period.toSeconds());
        String output = ServerProcesses.run(
                "wrk",
                "-t1",
                "-c" + Options.number("connections"),
                "-d" + seconds,
                "-s",
                files.resolve("post.lua").toString(),
                "http://127.0.0.1:" + port + "/v1/topics/" + topic.name() + "/records",
                "--",
                Integer.toString(lines));
        String[] counts = output.lines().toList().getLast().split(" ", -1);
        double bytes = Double.parseDouble(counts[0]) * lines * RECORD_BYTES;
        if (!counts[1].equals("0") || (bytes == 0 && seconds > 30)) {
            throw new IOException("Requests have failed:\n" + output);
        }
        return bytes == 0
                ? post(server, port, topic, lines, Duration.ofSeconds(2 * seconds))
                : new LoadThreads.Rates(
                        (server.cpuSeconds() - cpu) * 1e9 / bytes, bytes / Double.parseDouble(counts[2]));
    }
}
