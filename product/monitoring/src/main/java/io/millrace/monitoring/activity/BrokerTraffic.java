package io.millrace.monitoring.activity;

import io.millrace.broker.api.RequestStats.ApiStats;
import io.millrace.monitoring.activity.ActivityRows.TrafficRow;
import io.millrace.network.NetworkServer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reads the network counters, and the latency of produce and fetch requests. */
final class BrokerTraffic {
    private BrokerTraffic() {}

    static TrafficRow row(int brokerId, NetworkServer network) {
        List<ApiStats> requests = network.requestStats().snapshot().stream()
                .filter(api -> api.key() == ApiKeys.PRODUCE || api.key() == ApiKeys.FETCH)
                .toList();
        return new TrafficRow(
                brokerId,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                network.connectionCount(),
                network.traffic().receivedBytes(),
                network.traffic().sentBytes(),
                requests.stream().mapToLong(ApiStats::errors).sum(),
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
