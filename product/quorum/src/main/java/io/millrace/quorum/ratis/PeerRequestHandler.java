package io.millrace.quorum.ratis;

import io.millrace.quorum.ratis.observer.LeaderAnnouncement;
import io.millrace.quorum.ratis.observer.MetadataFeed;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Routes the requests of other peers. Requests that may wait for a disk run in a pool. Submitted commands keep their order. */
final class PeerRequestHandler implements PeerNetwork.Handler {
    private final Supplier<QuorumRole> role;
    private final MetadataFeed feed;
    private final ControllerRequestHandler controller;
    private final Runnable onEvent;
    private final ExecutorService threads = new BlockingPool("peer-request", BlockingPool.MANY_TASKS);

    /** @param onEvent called for each request that an idle cluster does not send */
    PeerRequestHandler(
            Supplier<QuorumRole> role, MetadataFeed feed, ControllerRequestHandler controller, Runnable onEvent) {
        this.onEvent = onEvent;
        this.role = role;
        this.feed = feed;
        this.controller = controller;
    }

    @Override
    public CompletableFuture<byte[]> handle(String from, byte kind, byte[] body) {
        PeerRequestType type = PeerRequestType.of(kind);
        if (type != PeerRequestType.APPEND_ENTRIES
                && type != PeerRequestType.CONTROLLER
                && type != PeerRequestType.FETCH) {
            onEvent.run();
        }
        return switch (type) {
            case SUBMIT, CONTROLLER, FETCH, ANNOUNCE -> handle(from, type, body);
            default -> handleInPool(from, type, body);
        };
    }

    private CompletableFuture<byte[]> handleInPool(String from, PeerRequestType type, byte[] body) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        threads.execute(() -> {
            var _ = handle(from, type, body).whenComplete((bytes, failure) -> {
                if (failure != null) {
                    response.completeExceptionally(failure);
                } else {
                    response.complete(bytes);
                }
            });
        });
        return response;
    }

    private CompletableFuture<byte[]> handle(String from, PeerRequestType type, byte[] body) {
        try {
            return switch (type) {
                case CONTROLLER -> controller.handle(body);
                case FETCH -> feed.fetch(from, body);
                case ANNOUNCE -> {
                    role.get().announced(from, LeaderAnnouncement.decode(body));
                    yield CompletableFuture.completedFuture(new byte[0]);
                }
                default -> role.get().raftFor(type).handle(type, body);
            };
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
