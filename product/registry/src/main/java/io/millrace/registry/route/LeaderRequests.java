package io.millrace.registry.route;

import io.millrace.api.registry.RegistryCall;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.OperationTransport;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Sends registry requests to the leader on another broker. Each takes a connection, so only some of those of users are sent at a time, and
 * the others wait in order. Safe for any thread.
 */
final class LeaderRequests {
    private static final int CONCURRENT_MAX = 32;
    private static final String BROKER = "broker";

    private final RegistryRouter.Peers peers;

    /** Its lock also guards {@link #running}. */
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();

    private int running;

    LeaderRequests(RegistryRouter.Peers peers) {
        this.peers = peers;
    }

    /** Whether the leader sees the user that the sender has named. It does not if the brokers cannot authenticate each other. */
    static boolean hasIdentity(ClientAccess seen, String named) {
        return named.equals(BROKER) ? seen.isUnrestricted() : named.equals(identity(seen));
    }

    private static String identity(ClientAccess user) {
        return user.isBroker() ? BROKER : user.principal().toString();
    }

    /** @param result gets the response. If the caller completes it first, the request makes room for the next one */
    void send(int leader, ClientAccess user, RegistryRequest request, CompletableFuture<RegistryResponse> result) {
        CompletableFuture<Void> turn = user.isBroker() ? CompletableFuture.completedFuture(null) : takeTurn(result);
        var _ = turn.thenCompose(_ -> result.isDone() ? result : sendNow(leader, user, request))
                .exceptionally(failure -> RegistryErrors.unavailable(
                        "Broker " + leader + ", which leads the schema registry, does not answer: "
                                + ErrorMapping.cause(failure).getMessage()))
                .thenAccept(result::complete);
    }

    private CompletableFuture<Void> takeTurn(CompletableFuture<RegistryResponse> result) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (waiting) {
            if (running < CONCURRENT_MAX) {
                running++;
                turn.complete(null);
            } else {
                waiting.add(turn);
            }
        }
        var _ = turn.runAfterBoth(result, this::endTurn);
        return turn;
    }

    private void endTurn() {
        CompletableFuture<Void> next;
        synchronized (waiting) {
            next = waiting.poll();
            if (next == null) {
                running--;
                return;
            }
        }
        var _ = next.completeAsync(() -> null); // on this thread, a row of abandoned requests would overflow the stack
    }

    private CompletableFuture<RegistryResponse> sendNow(int leader, ClientAccess user, RegistryRequest request) {
        var call = new RegistryCall(identity(user), request.method(), request.target(), request.body());
        OperationTransport transport = (key, version, message, response) ->
                peers.sendFor(user.forwarded(), leader, key, version, message, response);
        return transport
                .find(RegistryCall.TYPE, call)
                .thenApply(found -> found.map(reply -> new RegistryResponse(reply.status(), reply.body()))
                        .orElseGet(() -> RegistryErrors.unavailable("Broker " + leader + " leads "
                                + InternalTopics.SCHEMAS + ", but its version has no schema registry. Upgrade it")));
    }
}
