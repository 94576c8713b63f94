package io.millrace.console.gateway;

import io.millrace.formats.registry.RegistryTransport;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.lag.LeaderLogs;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.user.UserRequests;
import io.millrace.security.acl.ClientAccess;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * The parts of the broker that the console uses.
 *
 * @param controller finds the broker id of the active controller; it may wait
 * @param registry reaches the cluster's registry as a user
 * @param externalRegistry takes the place of the cluster's registry, and checks no ACL
 */
public record ConsoleSources(
        UserRequests.Broker broker,
        MetadataLog metadata,
        EffectiveConfig config,

        LeaderLogs leaders,
        ClusterActivity activity,
        IntSupplier controller,
        Function<ClientAccess, RegistryTransport> registry,
        Optional<RegistryTransport> externalRegistry) {
    int brokerId() {
        return broker.id();
    }

    NetworkServer network() {
        return broker.network();
    }
}
