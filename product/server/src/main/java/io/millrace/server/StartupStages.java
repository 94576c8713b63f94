package io.millrace.server;

import io.millrace.admin.key.LocalKeys;
import io.millrace.broker.access.Administrators;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.LocalRequests;
import io.millrace.broker.cluster.ClusterNode;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.broker.operation.Operation;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.protocol.BrokerRequests;
import io.millrace.registry.route.RegistryRouter;
import io.millrace.replication.Replication;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.teams.TeamCounter;
import java.util.List;

/** The results of the stages of {@link BrokerStartup}, which later stages use. */
final class StartupStages {
    private StartupStages() {}

    /** The identity of this broker, its memory budgets, the limits of teams and the cluster metadata. */
    record Metadata(ClusterNode node, BrokerMemory memory, TeamCounter teams, EffectiveConfig config) {
        MetadataLog log() {
            return memory.metadata();
        }

        int brokerId() {
            return node.identity().brokerId();
        }
    }

    /** The client port. Its listeners are opened when their addresses are needed. */
    record Network(BrokerListeners listeners, PeerConnectionRouter router, NetworkServer server) {}

    /**
     * The logs of this broker, and how many connections the limit of open files and the heap leave room for.
     *
     * @param descriptors for the connections of all clients, with those over HTTP
     */
    record Storage(LocalLogDirs logDirs, TopicSettingsResolver topicSettings, int connectionsMax, int descriptors) {}

    /**
     * Replication from other brokers and requests to all brokers, including this one.
     *
     * @param local gets the requests that this broker sends to itself without a connection
     * @param requests uses connections, unless this broker could not authenticate at its own listener
     */
    record Brokers(
            Replication replication, BrokerConnections connections, LocalRequests local, BrokerRequests requests) {}

    /**
     * The services that simulated brokers do not have.
     *
     * @param copies empty without an object store
     */
    record Extensions(
            ShareGroups shares,
            ClusterActivity activity,
            RegistryRouter registry,
            List<Operation<?, ?>> copies,
            List<Operation<?, ?>> searches,
            ChangeSubmitter changes,
            Administrators administrators,
            LocalKeys keys) {}
}
