package io.millrace.benchmarks.compare;

import java.util.List;
import java.util.Map;

/** Measures how fast workers finish a backlog of jobs that take no time: in share groups, and in a quorum queue of RabbitMQ. */
final class Queues {
    static final int WORKERS = 4;
    static final int JOB_BYTES = 100;
    private static final String RATE = "Jobs per second";
    private static final String ORDERED = "Key order";
    private static final String SETTINGS = """
        group.share.min.heartbeat.interval.ms=500
        group.share.heartbeat.interval.ms=500
        share.coordinator.state.topic.num.partitions=4
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        """;

    private final int jobs = Options.number("size");
    private final ResultTable results = new ResultTable(
            List.of("Kafka", "RabbitMQ", "Millrace", ORDERED),
            List.of(
                    new ResultTable.Ratio("Millrace", "Kafka"),
                    new ResultTable.Ratio("Millrace", "RabbitMQ"),
                    new ResultTable.Ratio(ORDERED, "Millrace")));

    ResultTable run() throws Exception {
        for (BrokerProgram program : BrokerProgram.selected()) {
            try (var cluster = new MeasuredCluster(program.with(SETTINGS), Options.number("port"), 1)) {
                cluster.start();
                measure(cluster, program.name(), Map.of());
                if (!program.isKafka()) {
                    measure(cluster, ORDERED, Map.of("share.delivery.order", "key"));
                }
            }
        }
        if (Options.isGiven("rabbitmq") && Options.selects("servers", "RabbitMQ")) {
            try (var rabbit = new QuorumQueue(Options.number("port"))) {
                rabbit.start();
                for (int round = -Math.min(1, Options.number("uncounted")); round < Options.number("rounds"); round++) {
                    double seconds = rabbit.fillAndFinish(jobs);
                    if (round >= 0) {
                        results.add(RATE, "RabbitMQ", jobs / seconds);
                    }
                }
            }
        }
        return results;
    }

    private void measure(MeasuredCluster cluster, String column, Map<String, String> groupSettings) throws Exception {
        try (var load = new ShareLoad(cluster)) {
            load.start(groupSettings);
            for (int round = -Options.number("uncounted"); round < Options.number("rounds"); round++) {
                load.fill(jobs);
                double cpuSeconds = cluster.processes().cpuSeconds();
                double seconds = load.finish();
                if (round >= 0) {
                    results.add(RATE, column, jobs / seconds);
                    results.add(
                            "CPU seconds per million jobs",
                            column,
                            (cluster.processes().cpuSeconds() - cpuSeconds) * 1e6 / jobs);
                }
            }
        }
    }
}
