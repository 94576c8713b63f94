package io.millrace.monitoring.telemetry;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.MetricsSubscriptionConfigs;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** The client metrics subscriptions of the cluster. Thread-safe. */
final class MetricsSubscriptions {
    /** After this time, clients without a subscription ask again whether there is one. */
    private static final int DEFAULT_INTERVAL_MS =
            MetricsSubscriptionConfigs.values(Map.of()).intValue(MetricsSubscriptionConfigs.INTERVAL_MS);

    private final Supplier<ClusterImage> image;
    private volatile Parsed parsed = new Parsed(HashTreePMap.empty(), List.of());

    MetricsSubscriptions(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /** @param match pattern for each attribute that a client must have */
    private record Subscription(List<String> prefixes, int intervalMs, Map<String, Pattern> match) {
        static Subscription of(Map<String, String> config) {
            ConfigValues values = MetricsSubscriptionConfigs.values(config);
            return new Subscription(
                    values.list(MetricsSubscriptionConfigs.METRICS),
                    values.intValue(MetricsSubscriptionConfigs.INTERVAL_MS),
                    MetricsSubscriptionConfigs.patterns(values.list(MetricsSubscriptionConfigs.MATCH)));
        }

        boolean selects(TelemetryClient client) {
            return match.entrySet().stream()
                    .allMatch(entry -> entry.getValue()
                            .matcher(client.attribute(entry.getKey()))
                            .matches());
        }
    }

    /** The subscriptions in the configuration of an image. Searching all its resources at each request would take too long. */
    private record Parsed(PMap<ConfigResource, PMap<String, String>> configs, List<Subscription> subscriptions) {
        static Parsed of(PMap<ConfigResource, PMap<String, String>> configs) {
            return new Parsed(
                    configs,
                    configs.entrySet().stream()
                            .filter(entry -> entry.getKey().type() == ConfigResource.Type.CLIENT_METRICS)
                            .map(entry -> Subscription.of(entry.getValue()))
                            .toList());
        }
    }

    RequestedMetrics of(TelemetryClient client) {
        List<Subscription> selecting = current().stream()
                .filter(subscription -> subscription.selects(client))
                .toList();
        List<String> prefixes = selecting.stream()
                .flatMap(subscription -> subscription.prefixes().stream())
                .distinct()
                .sorted()
                .toList();
        // Kafka never uses an interval above its default, although it accepts one.
        int intervalMs =
                selecting.stream().mapToInt(Subscription::intervalMs).min().orElse(DEFAULT_INTERVAL_MS);
        return RequestedMetrics.of(
                client.instanceId(),
                prefixes.contains(MetricsSubscriptionConfigs.ALL_METRICS)
                        ? List.of(MetricsSubscriptionConfigs.ALL_METRICS)
                        : prefixes,
                intervalMs);
    }

    private List<Subscription> current() {
        PMap<ConfigResource, PMap<String, String>> configs = image.get().configs();
        Parsed latest = parsed;
        if (!latest.configs().equals(configs)) {
            latest = Parsed.of(configs);
            parsed = latest;
        }
        return latest.subscriptions();
    }
}
