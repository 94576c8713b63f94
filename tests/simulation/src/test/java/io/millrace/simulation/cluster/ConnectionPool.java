package io.millrace.simulation.cluster;

import io.millrace.simulation.runtime.SimulatedProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The connections of one process, at most one to each broker. Opens a new one if the last is closed. */
public final class ConnectionPool {
    private final Cluster cluster;
    private final SimulatedProcess process;
    private final String clientId;
    private final int host;
    private final Map<Integer, SimulatedConnection> connections = new HashMap<>();

    /** @param host where the process runs */
    public ConnectionPool(Cluster cluster, SimulatedProcess process, String clientId, int host) {
        this.cluster = cluster;
        this.process = process;
        this.clientId = clientId;
        this.host = host;
    }

    /** Completes with the response, or with a DisconnectException. */
    public CompletableFuture<ApiMessage> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, long timeoutNanos) {
        SimulatedConnection connection = connections.compute(
                brokerId, (id, current) -> current == null || current.isClosed() ? connect(id) : current);
        return connection.send(key, version, request, timeoutNanos);
    }

    private SimulatedConnection connect(int brokerId) {
        return new SimulatedConnection(process, clientId, cluster, host, brokerId);
    }
}
