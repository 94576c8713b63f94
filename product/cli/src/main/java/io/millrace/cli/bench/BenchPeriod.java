package io.millrace.cli.bench;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The options for the length of a measurement. */
final class BenchPeriod {
    private static final int DAY_SECONDS = 86_400;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "Length of the measurement. Default: ${DEFAULT-VALUE}.")
    int seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Load before the measurement, which is not counted. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds = 3;

    Duration duration() {
        return Duration.ofSeconds(seconds);
    }

    Duration warmup() {
        return Duration.ofSeconds(warmupSeconds);
    }

    void check() {
        BenchOptions.require("--duration", seconds, 1, DAY_SECONDS);
        BenchOptions.require("--warmup", warmupSeconds, 0, DAY_SECONDS);
    }
}
