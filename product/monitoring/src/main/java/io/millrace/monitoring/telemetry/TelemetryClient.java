package io.millrace.monitoring.telemetry;

import io.millrace.broker.api.ClientSoftware;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.config.keys.MetricsSubscriptionConfigs;
import org.apache.kafka.common.Uuid;

/**
 * The attributes of a client by which subscriptions select it.
 *
 * @param instanceId identifies a producer, consumer or admin client during its life
 */
public record TelemetryClient(
        Uuid instanceId, String clientId, ClientSoftware software, String sourceAddress, int sourcePort) {
    public static TelemetryClient of(Uuid instanceId, RequestContext context) {
        return new TelemetryClient(
                instanceId,
                context.clientId(),
                context.software(),
                context.clientAddress().getHostAddress(),
                context.clientPort());
    }

    String attribute(String name) {
        return switch (name) {
            case MetricsSubscriptionConfigs.CLIENT_INSTANCE_ID -> instanceId.toString();
            case MetricsSubscriptionConfigs.CLIENT_ID -> clientId;
            case MetricsSubscriptionConfigs.SOFTWARE_NAME -> software.name();
            case MetricsSubscriptionConfigs.SOFTWARE_VERSION -> software.version();
            case MetricsSubscriptionConfigs.SOURCE_ADDRESS -> sourceAddress;
            case MetricsSubscriptionConfigs.SOURCE_PORT -> Integer.toString(sourcePort);
            default -> throw new IllegalArgumentException("Clients have no attribute " + name);
        };
    }
}
