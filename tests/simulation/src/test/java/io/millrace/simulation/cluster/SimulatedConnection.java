package io.millrace.simulation.cluster;

import io.millrace.simulation.runtime.Pipe;
import io.millrace.simulation.runtime.SimulatedNetwork.Link;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a broker. It is closed when a request times out, or when the broker has ended. Requests that were already sent
 * may still take effect then.
 */
final class SimulatedConnection {
    private final SimulatedProcess client;
    private final String clientId;
    private final Cluster cluster;
    private final int brokerId;
    private final Pipe requests;
    private final Pipe responses;
    private final Map<Integer, CompletableFuture<ApiMessage>> pending = new LinkedHashMap<>();
    private int correlationId;
    private @Nullable ServerConnection server;
    private boolean closed;

    SimulatedConnection(SimulatedProcess client, String clientId, Cluster cluster, int clientHost, int brokerId) {
        this.client = client;
        this.clientId = clientId;
        this.cluster = cluster;
        this.brokerId = brokerId;
        requests = new Pipe(cluster.timeline(), cluster.network(), new Link(clientHost, brokerId));
        responses = new Pipe(cluster.timeline(), cluster.network(), new Link(brokerId, clientHost));
    }

    boolean isClosed() {
        return closed;
    }

    /** Completes with the response, or with a DisconnectException. */
    CompletableFuture<ApiMessage> send(ApiKeys key, short version, ApiMessage request, long timeoutNanos) {
        CompletableFuture<ApiMessage> future = new CompletableFuture<>();
        if (closed || client.hasEnded()) {
            future.completeExceptionally(new DisconnectException());
            return future;
        }
        int id = ++correlationId;
        pending.put(id, future);
        ByteBuffer frame = Frames.encodeRequest(key, version, clientId, request);
        requests.send(() -> receive(frame, bytes -> complete(id, Frames.decodeResponse(key, version, bytes))));
        Timeline.Event timeout = client.after(timeoutNanos, this::close);
        return future.whenComplete((response, failure) -> timeout.cancel());
    }

    /** At the broker's end. */
    private void receive(ByteBuffer frame, Consumer<ByteBuffer> onResponse) {
        Broker broker = cluster.broker(brokerId);
        if (server == null && broker != null) {
            server = new ServerConnection(broker, responses);
        }
        if (server == null || !server.isOf(broker)) {
            responses.send(() -> client.run(this::close));
        } else {
            server.receive(frame, onResponse);
        }
    }

    private void complete(int id, ApiMessage response) {
        client.run(() -> {
            CompletableFuture<ApiMessage> future = pending.remove(id);
            if (future != null) {
                future.complete(response);
            }
        });
    }

    private void close() {
        if (!closed) {
            closed = true;
            responses.close();
            List.copyOf(pending.values()).forEach(future -> future.completeExceptionally(new DisconnectException()));
        }
    }
}
