package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.output.ProgressLine;
import io.millrace.protocol.wire.EncodedProduce;
import java.util.Locale;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.record.internal.MemoryRecords;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace bench}. */
@Command(
        name = "bench",
        header = "Measure throughput and latency of a broker, also of Apache Kafka.",
        description =
                "Without a command, it writes whole batches as fast as the brokers accept them, reads them back, and checks count and checksums. That slows other clients down. The commands measure with Kafka's Java clients, which are usually the limit.",
        subcommands = {BenchProduceCommand.class, BenchConsumeCommand.class, BenchLatencyCommand.class},
        footer = """
            Each measurement creates a topic for itself, and deletes it at the end, also
            after Ctrl-C. With --topic, the commands use an existing one.

            Examples:
              millrace bench
              millrace bench --duration 30 --record-size 1000 --batch-size 16384 --json
              millrace bench produce
              millrace bench latency --rate 5000 --bootstrap kafka.example.com:9092\
            """)
public final class BenchCommand extends LoadCommand {
    @Mixin
    BatchOptions options = new BatchOptions();

    @Override
    void checkOptions() {
        options.check();
    }

    @Override
    void run(Admin admin) {
        withTopic(admin, options.topic(), this::measure);
    }

    private void measure(BenchTopic topic) {
        int recordsPerBatch = options.recordsPerBatch();
        MemoryRecords batch = EncodedProduce.randomBatch(recordsPerBatch, options.recordBytes);
        var _ = topic.endOffsets(); // brokers name a leader before it accepts requests
        int replicas = topic.replicas();
        var limit = TopicSizeLimit.of(topic.freeBytes(), replicas, options.megabytesMax);
        if (limit.bytes() < batch.sizeInBytes()) {
            throw CliException.failed("A batch of " + batch.sizeInBytes() + " bytes does not fit. " + limit.sentence());
        }
        var plan = new BatchRun.Plan(
                options.partitions,
                recordsPerBatch,
                batch.sizeInBytes(),
                options.period.warmup(),
                options.period.duration(),
                limit.bytes() / batch.sizeInBytes());
        var setup = new BenchReport.Setup(plan, options.recordBytes, replicas, topic.durability());
        if (!json) {
            print(setup.text());
        }
        var run = new BatchRun(plan);
        var config = new AdminClientConfig(client.withUserProperties(client.connect()));
        try (var workers = new BatchWorkers(config, topic.name(), batch, options.connections, run)) {
            ClientCpu.Usage cpu = new BatchLoad(
                            topic, run, workers, this::isStopped, new ProgressLine(err(), Terminal.isStderrTerminal()))
                    .run();
            BatchRun.Result result = run.result();
            workers.lastProblem().ifPresent(problem -> warn(interruption(result, problem)));
            if (result.acknowledgedNanos().getTotalCount() == 0) {
                throw CliException.failed(
                        isStopped()
                                ? "Stopped before anything was measured."
                                : "No batch was acknowledged in the measured time. Run 'millrace doctor'.");
            }
            if (result.reachedSizeLimit()) {
                warn("The measurement has ended early. " + limit.sentence());
            }
            var report = new BenchReport(
                    setup,
                    result,
                    cpu,
                    Bottleneck.of(cpu, result.acknowledgedNanos(), result.seconds(), workers.wasThrottled()));
            printTextOrJson(report.text(), report.json());
        }
    }

    private static String interruption(BatchRun.Result result, String problem) {
        return String.format(
                Locale.ROOT,
                "Some requests have failed. Batches without an acknowledgement, which do not count: %,d. Longest pause of a partition: %.1f s. The last problem: %s.",
                result.unacknowledgedBatches(),
                result.longestPauseNanos() / 1e9,
                problem);
    }
}
