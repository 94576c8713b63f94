package io.millrace.simulation.cluster;

import io.millrace.protocol.BrokerRequests;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/** Sends requests of a broker to other brokers, or to itself. */
final class SimulatedBrokerRequests implements BrokerRequests {
    private static final long TIMEOUT_NANOS = 2 * Timeline.SECONDS;

    private final ConnectionPool connections;

    SimulatedBrokerRequests(Cluster cluster, int host, SimulatedProcess process) {
        connections = new ConnectionPool(cluster, process, "broker", host);
    }

    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        return connections.send(brokerId, key, version, request, TIMEOUT_NANOS).thenApply(received -> {
            response.read(MessageUtil.toByteBufferAccessor(received, version), version);
            return response;
        });
    }
}
