package io.millrace.cli.bench;

import io.millrace.cli.output.JsonText;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a measurement. */
record LoadSummary(long records, long bytes, double seconds, LatencyPercentiles latency) {
    private static final double MEGABYTE = 1e6;

    double recordsPerSecond() {
        return records / seconds;
    }

    double megabytesPerSecond() {
        return bytes / MEGABYTE / seconds;
    }

    Map<String, @Nullable Object> json(boolean withLatency) {
        return JsonText.object(
                "records",
                records,
                "bytes",
                bytes,
                "seconds",
                seconds,
                "recordsPerSecond",
                Math.round(recordsPerSecond()),
                "megabytesPerSecond",
                Math.round(megabytesPerSecond() * 10) / 10.0,
                "latencyMs",
                withLatency ? latency.json() : null);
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
