package io.millrace.client;

import io.millrace.metadata.config.keys.BrokerClusterKeys;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.errors.AuthorizationException;

/** Reads cluster.name. It is empty if the cluster has no name, or if the user may not read the configuration of brokers. */
public final class ClusterName {
    private ClusterName() {}

    public static Optional<String> of(Admin admin) {
        return AdminResponses.await(admin.describeCluster().nodes()).stream()
                .findFirst()
                .flatMap(broker -> at(admin, broker.id()));
    }

    /** The name that one broker has. Brokers can differ only if their configuration files do. */
    public static Optional<String> at(Admin admin, int broker) {
        try {
            return Optional.ofNullable(
                            new ResourceReader(admin).brokerConfig(broker).get(BrokerClusterKeys.NAME))
                    .map(ConfigEntry::value)
                    .filter(name -> !name.isEmpty());
        } catch (AuthorizationException notAllowed) {
            return Optional.empty();
        }
    }
}
