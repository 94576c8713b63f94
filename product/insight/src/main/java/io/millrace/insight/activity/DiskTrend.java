package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows;
import java.util.ArrayDeque;

/**
 * Fits a line to the free space of one volume over the last hour. A fit, unlike a difference of two samples, evens out
 * the steps in which retention deletes segments. Safe for any thread.
 */
final class DiskTrend {
    private static final double WINDOW_SECONDS = 3_600;
    private static final int SAMPLES_MIN = 3;
    private static final double FORECAST_SECONDS_MAX = 365 * 86_400;

    private record Sample(double seconds, long usableBytes) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    /** @param seconds monotonic time */
    synchronized void add(double seconds, long usableBytes) {
        samples.add(new Sample(seconds, usableBytes));
        samples.removeIf(sample -> seconds - sample.seconds() > WINDOW_SECONDS);
    }

    synchronized long observedSeconds() {
        return samples.size() < SAMPLES_MIN
                ? 0
                : Math.round(samples.getLast().seconds() - samples.getFirst().seconds());
    }

    synchronized double growthBytesPerSecond() {
        if (observedSeconds() == 0) {
            return 0;
        }
        double middle = samples.stream().mapToDouble(Sample::seconds).average().orElseThrow();
        double covariance = 0;
        double variance = 0;
        for (Sample sample : samples) {
            double time = sample.seconds() - middle;
            covariance += time * (samples.getFirst().usableBytes() - sample.usableBytes());
            variance += time * time;
        }
        return covariance / variance;
    }

    /** Returns {@link ActivityRows#NONE} if the space lasts for more than a year. */
    long fullInSeconds(long usableBytes) {
        double growth = growthBytesPerSecond();
        return growth <= 0 || usableBytes < 0 || usableBytes / growth > FORECAST_SECONDS_MAX
                ? ActivityRows.NONE
                : Math.round(usableBytes / growth);
    }
}
