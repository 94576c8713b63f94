package io.millrace.cli.bench;

import java.util.Locale;

/** The result of a measurement. */
record LoadSummary(long records, long bytes, double seconds, LatencyPercentiles latency) {
    private static final double MEGABYTE = 1e6;

    double recordsPerSecond() {
        return records / seconds;
    }

    double megabytesPerSecond() {
        return bytes / MEGABYTE / seconds;
    }

    String throughput() {
        return String.format(
                Locale.ROOT,
                "%,d records in %.1f s: %,.0f records/s, %,.1f MB/s",
                records,
                seconds,
                recordsPerSecond(),
                megabytesPerSecond());
    }
}
