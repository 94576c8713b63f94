package io.millrace.network.peer;

import io.millrace.network.peer.BrokerConnection.ResponseFuture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one broker for one {@link RequestKind}. Requests wait in order while all of them are busy. Owned by the event
 * loop of that broker.
 */
final class BrokerConnectionPool {
    static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);
    static final int WAITING_BYTES_MAX = 8 << 20;

    /** The heap of a waiting request beside its frame. */
    private static final int REQUEST_BYTES = 200;

    private final int brokerId;
    private final RequestKind kind;
    private final Connector connector;

    /** The first ones are preferred, so that the others become idle after a burst. */
    private final List<BrokerConnection> connections = new ArrayList<>();

    private final Queue<Request> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** The start of each attempt to connect, by its number. An attempt includes the look-up of the address and the login. */
    private final Map<Long, Long> connecting = new HashMap<>();

    private long attempts;

    private boolean dispatching;

    interface Connector {
        /**
         * Opens a connection. Completes on the event loop.
         *
         * @param onRoom called when the connection has received a response or was closed
         */
        CompletableFuture<BrokerConnection> connect(Runnable onRoom);

        /** Whether new connections prove that they come from a broker. */
        boolean canAuthenticate();
    }

    private record Request(ByteBuffer frame, ResponseFuture<?> response) {
        int heapBytes() {
            return REQUEST_BYTES + frame.capacity();
        }
    }

    BrokerConnectionPool(int brokerId, RequestKind kind, Connector connector) {
        this.brokerId = brokerId;
        this.kind = kind;
        this.connector = connector;
    }

    /** @param frame the request with its size field */
    void send(ByteBuffer frame, ResponseFuture<?> response) {
        if (waitingBytes >= WAITING_BYTES_MAX && waiting.size() >= kind.connectionsMax()) {
            response.completeExceptionally(notSent(waiting.size() + " others wait for a connection"));
            return;
        }
        Request request = new Request(frame, response);
        waiting.add(request);
        waitingBytes += request.heapBytes();
        dispatch();
    }

    /** A failure to connect or to write can call this again, once for each waiting request. */
    private void dispatch() {
        if (dispatching || waiting.isEmpty()) {
            return;
        }
        dispatching = true;
        try {
            sendWaiting();
        } finally {
            dispatching = false;
        }
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()) {
            BrokerConnection best = leastBusy();
            boolean isIdle = best != null && best.inFlight() == 0;
            if (!isIdle
                    && connecting.size() < waiting.size()
                    && connections.size() + connecting.size() < kind.connectionsMax()) {
                connect();
            } else if (best == null || best.inFlight() >= kind.inFlightMax()) {
                return;
            } else if (isIdle && best.isAuthenticated() != connector.canAuthenticate()) {
                connections.remove(best);
                best.close(); // the brokers have agreed on a key since
            } else {
                Request next = takeWaiting();
                best.send(next.frame(), next.response());
            }
        }
    }

    private @Nullable BrokerConnection leastBusy() {
        connections.removeIf(connection -> !connection.isOpen());
        BrokerConnection best = null;
        for (BrokerConnection connection : connections) {
            if (best == null || connection.inFlight() < best.inFlight()) {
                best = connection;
            }
        }
        return best;
    }

    private void connect() {
        long attempt = attempts++;
        connecting.put(attempt, System.nanoTime());
        var _ = connector.connect(this::dispatch).whenComplete((connection, failure) -> {
            if (connecting.remove(attempt) != null) {
                connected(connection, failure);
            } else if (connection != null) {
                connection.close(); // another one has taken its place
            }
        });
    }

    private void connected(@Nullable BrokerConnection connection, @Nullable Throwable failure) {
        if (connection != null && connection.isOpen()) {
            connections.add(connection);
        } else {
            failWaiting(failure == null ? notSent("it has closed the connection") : failure);
        }
        dispatch();
    }

    private Request takeWaiting() {
        Request first = waiting.remove();
        waitingBytes -= first.heapBytes();
        return first;
    }

    /** Fails the requests that are not sent yet. */
    void failWaiting(Throwable cause) {
        while (!waiting.isEmpty()) {
            takeWaiting().response().completeExceptionally(cause);
        }
    }

    /**
     * Closes idle connections, and fails the requests that have waited too long for a connection or for their response. It also gives up
     * attempts to connect: while one hangs, a single waiting request would never cause another.
     */
    void expire(long nowNanos, long responseNanosMax) {
        connecting.values().removeIf(startNanos -> nowNanos - startNanos > responseNanosMax);
        while (!waiting.isEmpty() && nowNanos - waiting.element().response().createdNanos() > responseNanosMax) {
            takeWaiting()
                    .response()
                    .completeExceptionally(notSent("no connection was free within replica.socket.timeout.ms"));
        }
        List.copyOf(connections).forEach(each -> each.closeIfTimedOut(nowNanos, responseNanosMax, IDLE_NANOS_MAX));
        connections.removeIf(connection -> !connection.isOpen());
        dispatch();
    }

    private IOException notSent(String reason) {
        return new IOException("Cannot send a " + kind.key().name + " request to broker " + brokerId + ": " + reason);
    }
}
