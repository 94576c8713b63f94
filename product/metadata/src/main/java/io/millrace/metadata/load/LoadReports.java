package io.millrace.metadata.load;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** Keeps the latest load report of each broker on the active controller. Times are nanoseconds of a monotonic clock. Thread-safe. */
public final class LoadReports {
    /** Time between two reports of a broker, unless it has thousands of replicas. */
    public static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_AGE_NANOS = 6 * INTERVAL_NANOS;

    /** Leaves time to repeat a report before the last one is too old. */
    private static final long MAX_INTERVAL_NANOS = MAX_AGE_NANOS / 2;

    private static final long INTERVAL_NANOS_PER_REPLICA = TimeUnit.MILLISECONDS.toNanos(5);

    private final Map<Integer, Received> latest = new ConcurrentHashMap<>();

    private record Received(LoadReport report, long nanos) {}

    /** Returns the time until the report after this one. A long report costs more, and is sent more rarely unless space is scarce. */
    public static long intervalAfter(LoadReport report) {
        return report.directories().stream().anyMatch(LoadReport.Directory::isScarce)
                ? INTERVAL_NANOS
                : Math.clamp(report.replicas().size() * INTERVAL_NANOS_PER_REPLICA, INTERVAL_NANOS, MAX_INTERVAL_NANOS);
    }

    /** Stores a report, unless it comes from an earlier run of the broker. */
    public Errors add(LoadReport report, ClusterImage image, long now) {
        BrokerRegistration broker = image.brokers().get(report.brokerId());
        if (broker == null || broker.epoch() != report.brokerEpoch()) {
            return Errors.STALE_BROKER_EPOCH;
        }
        latest.put(report.brokerId(), new Received(report, now));
        latest.keySet().retainAll(image.brokers().keySet());
        return Errors.NONE;
    }

    /** Forgets all reports, when the controller changes. */
    public void clear() {
        latest.clear();
    }

    /** Returns the load of the active brokers, if each of them has sent a recent report. Takes no time that grows with the partitions. */
    public Optional<ClusterLoad> complete(ClusterImage image, long now) {
        List<LoadReport> reports = new ArrayList<>();
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.active()) {
                Received received = latest.get(broker.id());
                if (received == null
                        || received.report.brokerEpoch() != broker.epoch()
                        || now - received.nanos > MAX_AGE_NANOS) {
                    return Optional.empty();
                }
                reports.add(received.report);
            }
        }
        return Optional.of(new ClusterLoad(reports));
    }
}
