package io.millrace.monitoring.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * The metrics that one client pushes: the union of all subscriptions that select it.
 *
 * @param subscriptionId changes with the other values. All brokers compute the same one, since clients push to any of them
 * @param prefixes of metric names; empty if the client pushes no metrics
 */
public record RequestedMetrics(int subscriptionId, List<String> prefixes, int intervalMs) {
    static RequestedMetrics of(Uuid client, List<String> prefixes, int intervalMs) {
        CRC32C checksum = new CRC32C();
        checksum.update((String.join(",", prefixes) + '/' + intervalMs).getBytes(UTF_8));
        return new RequestedMetrics((int) checksum.getValue() ^ client.hashCode(), prefixes, intervalMs);
    }
}
