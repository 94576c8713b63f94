package io.millrace.cli.bench;

import io.millrace.cli.output.JsonText;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The output of {@code millrace bench}. Bytes are those of the values. */
record BenchReport(Setup setup, BatchRun.Result result, ClientCpu.Usage cpu, Bottleneck bottleneck) {
    record Setup(BatchRun.Plan plan, int recordBytes, int replicas, Optional<String> durability) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    """
                    Records of %,d bytes, %,d in each batch of %,d bytes
                    Partitions: %,d, replicas: %d, acks=all%s
                    """,
                    recordBytes,
                    plan.recordsPerBatch(),
                    plan.batchBytes(),
                    plan.partitions(),
                    replicas,
                    durability.map(value -> ", durability=" + value).orElse(""));
        }
    }

    private LoadSummary summary() {
        long records = result.acknowledgedNanos().getTotalCount() * setup.plan().recordsPerBatch();
        return new LoadSummary(
                records,
                records * setup.recordBytes(),
                result.seconds(),
                LatencyPercentiles.of(result.acknowledgedNanos()));
    }

    String text() {
        return String.format(
                Locale.ROOT,
                """
                Wrote and read %s
                Acknowledged after: %s
                Read after: %s
                Count and checksums match for all %,d records, including the warm-up.
                The client used %.2f of %d cores.
                %s
                """,
                summary().throughput(),
                summary().latency().text(),
                LatencyPercentiles.of(result.readNanos()).text(),
                result.checkedRecords(),
                cpu.cores(),
                cpu.availableCores(),
                bottleneck.sentence());
    }

    Map<String, @Nullable Object> json() {
        Map<String, @Nullable Object> fields = summary().json(true);
        fields.putAll(JsonText.object(
                "readLatencyMs", LatencyPercentiles.of(result.readNanos()).json(),
                "recordBytes", setup.recordBytes(),
                "recordsPerBatch", setup.plan().recordsPerBatch(),
                "batchBytes", setup.plan().batchBytes(),
                "partitions", setup.plan().partitions(),
                "replicas", setup.replicas(),
                "durability", setup.durability().orElse(null),
                "checkedRecords", result.checkedRecords(),
                "unacknowledgedBatches", result.unacknowledgedBatches(),
                "longestPauseMs", TimeUnit.NANOSECONDS.toMillis(result.longestPauseNanos()),
                "reachedSizeLimit", result.reachedSizeLimit(),
                "clientCores", Math.round(cpu.cores() * 100) / 100.0,
                "limit", bottleneck.label()));
        return fields;
    }
}
