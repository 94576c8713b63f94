package io.millrace.cli.bench;

import java.util.concurrent.TimeUnit;

/**
 * When each record is due. Latency counts from there, not from the actual send, so that records that had to wait for a slow broker
 * count in full (coordinated omission). Pure.
 *
 * @param startNanos when the first record is due
 * @param recordsPerSecond 0 to send each record as soon as the client accepts it
 */
record SendSchedule(long startNanos, double recordsPerSecond) {
    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

    long dueNanos(long index, long nowNanos) {
        return recordsPerSecond == 0 ? nowNanos : startNanos + Math.round(index * NANOS / recordsPerSecond);
    }
}
