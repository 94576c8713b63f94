package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import io.millrace.protocol.RecordBatchFormat;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of {@code millrace bench} without a subcommand. */
final class BatchOptions {
    private static final int BATCH_BYTES_MAX = 16 << 20;

    /** Records of a command that was killed expire so long after the planned end. */
    private static final Duration RETENTION_MARGIN = Duration.ofMinutes(15);

    /** With other values, the broker would change or delete batches before they are checked. */
    private static final Map<String, String> REQUIRED_CONFIGS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, "delete",
            TopicConfig.COMPRESSION_TYPE_CONFIG, "producer",
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "CreateTime",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    @Option(
            names = "--record-size",
            paramLabel = "BYTES",
            description = "Size of each record's value. Default: ${DEFAULT-VALUE}.")
    int recordBytes = 100;

    @Option(
            names = "--batch-size",
            paramLabel = "BYTES",
            description = "Largest batch. It has at least one record. Default: ${DEFAULT-VALUE}.")
    int batchBytes = 1_000_000;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "Connections that write to each broker, at most one for each partition. As many read. Default: ${DEFAULT-VALUE}.")
    int connections = 3;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions of the topic. Default: ${DEFAULT-VALUE}.")
    int partitions = 6;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Replicas of each partition. Default: that of the cluster.")
    @Nullable
    Short replicas;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Setting of the topic, such as durability=memory. May be repeated.")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--max-megabytes",
            paramLabel = "N",
            description =
                    "End early when the topic has this size. With all replicas, it never gets more than a quarter of the free disk space.")
    @Nullable
    Integer megabytesMax;

    @Mixin
    BenchPeriod period = new BenchPeriod();

    void check() {
        period.check();
        BenchOptions.require("--record-size", recordBytes, Long.BYTES, BATCH_BYTES_MAX);
        BenchOptions.require("--batch-size", batchBytes, 1, BATCH_BYTES_MAX);
        BenchOptions.require("--connections", connections, 1, 64);
        BenchOptions.require("--partitions", partitions, 1, BenchOptions.MAX_PARTITIONS);
        if (replicas != null) {
            BenchOptions.require("--replication-factor", replicas, 1, Short.MAX_VALUE);
        }
        if (megabytesMax != null) {
            BenchOptions.require("--max-megabytes", megabytesMax, 1, Integer.MAX_VALUE);
        }
        REQUIRED_CONFIGS.forEach((key, value) -> {
            if (!configs.getOrDefault(key, value).equals(value)) {
                throw CliException.usage("The check of the records needs " + key + '=' + value + ". To measure " + key
                        + '=' + configs.get(key)
                        + ", create such a topic and run 'millrace bench produce --topic TOPIC'.");
            }
        });
    }

    NewTopic topic() {
        Map<String, String> all = new HashMap<>(REQUIRED_CONFIGS);
        all.put(
                TopicConfig.RETENTION_MS_CONFIG,
                Long.toString(period.warmup()
                        .plus(period.duration())
                        .plus(RETENTION_MARGIN)
                        .toMillis()));
        all.put(TopicConfig.FILE_DELETE_DELAY_MS_CONFIG, "0");
        all.putAll(configs);
        return new NewTopic(BenchTopic.randomName(), Optional.of(partitions), Optional.ofNullable(replicas))
                .configs(all);
    }

    int recordsPerBatch() {
        int records = 0;
        for (long size = RecordBatchFormat.HEADER_SIZE; size <= batchBytes; records++) {
            size += DefaultRecord.sizeInBytes(records, 0, -1, recordBytes, new Header[0]);
        }
        return Math.max(1, records - 1);
    }
}
