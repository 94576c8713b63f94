package io.millrace.monitoring.metrics;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.QuorumState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;

/**
 * The controller, the metadata quorum, and the health of brokers.
 *
 * @param ofController further metrics, which only the active controller reports
 */
record QuorumMetrics(BrokerHealth health, Supplier<CompletableFuture<QuorumState>> quorum, MetricsSource ofController)
        implements MetricsSource {
    private static final QuorumState UNKNOWN = new QuorumState(QuorumState.NO_LEADER, 0, 0, List.of());

    @Override
    public void addTo(MetricFamilies metrics) {
        ClusterImage image = health.metadata().image();
        metrics.gauge("millrace_cluster_member", "Always 1. Its label is the id of this broker's cluster.")
                .sample("cluster_id", image.clusterId().toString(), 1);
        metrics.gauge("millrace_brokers_fenced", "Brokers of the cluster that are down.")
                .sample(image.brokers().values().stream()
                        .filter(BrokerRegistration::fenced)
                        .count());
        metrics.gauge("millrace_metadata_version", "Metadata commands that this broker has applied.")
                .sample(image.version());

        // Without a controller the request fails or hangs. The metrics then show that there is none.
        QuorumState state = quorum.get()
                .exceptionally(_ -> UNKNOWN)
                .completeOnTimeout(UNKNOWN, 1, TimeUnit.SECONDS)
                .join();
        addState(metrics, health.notReady().isEmpty(), state.leaderId() != QuorumState.NO_LEADER);
        boolean isController = state.leaderId() == health.replicas().brokerId();
        metrics.gauge("millrace_active_controller", "1 if this broker is the active controller.")
                .sample(isController ? 1 : 0);
        if (isController) {
            metrics.gauge("millrace_controller_epoch", "Epoch of the active controller. Each election raises it.")
                    .sample(state.term());
            metrics.gauge(
                    "millrace_metadata_lag_entries", "Committed entries of the metadata log that a broker lacks.");
            state.members().stream()
                    .filter(member -> member.end() >= 0)
                    .forEach(member -> metrics.sample(
                            "broker",
                            Integer.toString(member.brokerId()),
                            Math.max(0, state.committed() - member.end())));
            metrics.gauge(
                    "millrace_broker_online",
                    "1 for each broker that is not fenced, with the address of its first listener.");
            image.brokers().values().stream()
                    .filter(broker -> !broker.fenced())
                    .forEach(broker ->
                            metrics.sample(1, "broker", Integer.toString(broker.id()), "address", address(broker)));
            ofController.addTo(metrics);
        }
    }

    private static String address(BrokerRegistration broker) {
        return broker.endpoints().stream()
                .findFirst()
                .map(first -> Utils.formatAddress(first.host(), first.port()))
                .orElse("");
    }

    /** Adds the metrics that a starting broker has too. */
    static void addState(MetricFamilies metrics, boolean isReady, boolean knowsController) {
        metrics.gauge("millrace_ready", "1 if /health/ready of this broker answers 200.")
                .sample(isReady ? 1 : 0);
        metrics.gauge("millrace_controller_known", "1 if this broker knows of an active controller.")
                .sample(knowsController ? 1 : 0);
    }
}
