package io.millrace.console.gateway;

import io.millrace.broker.activity.ClusterActivity;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.security.acl.ClientAccess;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * The parts of the broker that the console uses.
 *
 * @param listenerName that of the first listener
 * @param controller finds the broker id of the active controller; it may wait
 * @param registry reaches the cluster's registry as a user
 * @param externalRegistry takes the place of the cluster's registry, and checks no ACL
 */
public record ConsoleSources(
        int brokerId,
        String listenerName,
        MetadataLog metadata,
        EffectiveConfig config,
        NetworkServer network,
        RequestDispatcher dispatcher,
        OperationDispatcher operations,
        BrokerConnections peers,
        LeaderLogs leaders,
        ClusterActivity activity,
        IntSupplier controller,
        Function<ClientAccess, RegistryTransport> registry,
        Optional<RegistryTransport> externalRegistry) {}
