package io.millrace.insight.activity;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.broker.api.RequestStats;
import io.millrace.broker.api.RequestStats.ApiStats;
import io.millrace.broker.usage.UsageTable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reads the network counters and the latency of produce and fetch requests, and keeps those of the last minutes. Safe for any thread. */
public final class BrokerTraffic {
    private static final int SAMPLES_MAX = 60;

    private final int brokerId;
    private final RequestStats stats;
    private final IntSupplier connections;
    private final LongSupplier receivedBytes;
    private final LongSupplier sentBytes;
    private final Deque<TrafficRow> samples = new ArrayDeque<>();

    public BrokerTraffic(
            int brokerId,
            RequestStats stats,
            IntSupplier connections,
            LongSupplier receivedBytes,
            LongSupplier sentBytes) {
        this.brokerId = brokerId;
        this.stats = stats;
        this.connections = connections;
        this.receivedBytes = receivedBytes;
        this.sentBytes = sentBytes;
    }

    UsageTable clients() {
        return stats.clients();
    }

    synchronized void sample() {
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.add(counters());
    }

    /** Returns the present counters, after the samples if the argument is {@link ActivityQuery#HISTORY}. */
    synchronized Stream<TrafficRow> rows(String argument) {
        List<TrafficRow> earlier = argument.equals(ActivityQuery.HISTORY) ? List.copyOf(samples) : List.of();
        return Stream.concat(earlier.stream(), Stream.of(counters()));
    }

    private TrafficRow counters() {
        List<ApiStats> requests = stats.snapshot().stream()
                .filter(api -> api.key() == ApiKeys.PRODUCE || api.key() == ApiKeys.FETCH)
                .toList();
        return new TrafficRow(
                brokerId,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                connections.getAsInt(),
                receivedBytes.getAsLong(),
                sentBytes.getAsLong(),
                requests.stream().mapToLong(ApiStats::faults).sum(),
                buckets(requests, ApiKeys.PRODUCE),
                buckets(requests, ApiKeys.FETCH));
    }

    private static String buckets(List<ApiStats> requests, ApiKeys key) {
        return requests.stream()
                .filter(api -> api.key() == key)
                .flatMap(api -> api.buckets().stream())
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }
}
