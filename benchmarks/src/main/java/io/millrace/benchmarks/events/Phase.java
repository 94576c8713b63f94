package io.millrace.benchmarks.events;

import java.util.List;

/**
 * The measurement of one event.
 *
 * @param eventSeconds the time until the event was complete. The measurement is longer
 */
record Phase(long startNanos, double eventSeconds, double idlePercent, List<RecordTimes.Sample> samples) {
    double acknowledgementMs(int percentile) {
        return RecordTimes.percentile(samples, RecordTimes.Sample::acknowledgementMs, percentile);
    }

    double deliveryMs(int percentile) {
        return RecordTimes.percentile(samples, RecordTimes.Sample::deliveryMs, percentile);
    }

    List<Double> p99MsBySecond() {
        return RecordTimes.bySecond(samples, startNanos).values().stream()
                .map(second -> RecordTimes.percentile(second, RecordTimes.Sample::acknowledgementMs, 99))
                .toList();
    }
}
