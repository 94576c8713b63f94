package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the subcommands. */
final class BenchOptions {
    /** Records per second. */
    static final int MAX_RATE = 100_000_000;

    static final int MAX_PARTITIONS = 10_000;

    private static final int MAX_RECORD_BYTES = 64 << 20;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Use this topic, which must exist. Its records stay. Default: a new topic.")
    @Nullable
    String topic;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "16",
            description = "Partitions of the new topic. Default: ${DEFAULT-VALUE}.")
    int partitions;

    @Option(
            names = "--record-size",
            paramLabel = "BYTES",
            defaultValue = "1024",
            description = "Size of each record's value. Default: ${DEFAULT-VALUE}.")
    int recordBytes;

    @Mixin
    BenchPeriod period = new BenchPeriod();

    void check() {
        require("--partitions", partitions, 1, MAX_PARTITIONS);
        require("--record-size", recordBytes, SentTime.BYTES, MAX_RECORD_BYTES);
        period.check();
    }

    static void require(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw CliException.usage(option + " must be from " + min + " to " + max + ", not " + value + '.');
        }
    }
}
