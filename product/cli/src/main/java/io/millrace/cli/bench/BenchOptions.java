package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of all measurements. */
final class BenchOptions {
    /** Records per second. */
    static final int MAX_RATE = 100_000_000;

    private static final int DAY_SECONDS = 86_400;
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

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Length of the measurement. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            defaultValue = "3",
            description = "Load before the measurement, which is not counted. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    Duration duration() {
        return Duration.ofSeconds(seconds);
    }

    Duration warmup() {
        return Duration.ofSeconds(warmupSeconds);
    }

    void check() {
        require("--partitions", partitions, 1, 10_000);
        require("--record-size", recordBytes, SentTime.BYTES, MAX_RECORD_BYTES);
        require("--duration", seconds, 1, DAY_SECONDS);
        require("--warmup", warmupSeconds, 0, DAY_SECONDS);
    }

    static void require(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw CliException.usage(option + " must be from " + min + " to " + max + ", not " + value + '.');
        }
    }
}
