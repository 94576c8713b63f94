package io.millrace.registry.route;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.registry.rest.Routes;
import io.millrace.security.acl.ClientAccess;
import io.millrace.system.Backoff;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One request on its way to the leader of the registry. It is repeated while there is no leader, or the leader is loading or has changed, so
 * that clients without retries survive a failover. One attempt runs at a time, on any thread.
 */
final class RoutedRequest {
    private static final Backoff BACKOFF = new Backoff(10, 250);

    /** The time that the last attempt has. Both together stay below the request timeout of Kafka's clients. */
    private static final long LAST_ATTEMPT_MS = 10_000;

    private final RegistryRouter.Parts parts;
    private final LeaderRequests leaders;
    private final MetadataCatchUp catchUp;
    private final ClientAccess user;
    private final RegistryRequest request;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<RegistryResponse> result = new CompletableFuture<>();
    private long backoffMs;
    private boolean needsTopic;

    RoutedRequest(
            RegistryRouter.Parts parts,
            LeaderRequests leaders,
            MetadataCatchUp catchUp,
            ClientAccess user,
            RegistryRequest request) {
        this.parts = parts;
        this.leaders = leaders;
        this.catchUp = catchUp;
        this.user = user;
        this.request = request;
    }

    CompletableFuture<RegistryResponse> start() {
        attempt();
        long limitMs = parts.retryMs() + LAST_ATTEMPT_MS;
        return result.orTimeout(limitMs, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> RegistryErrors.unavailable("The schema registry has not answered within " + limitMs
                        + " ms. A change may still take effect"));
    }

    private void attempt() {
        var _ = CompletableFuture.completedFuture(parts.metadata().image())
                .thenCompose(image -> InternalTopics.schemas(image).isPresent()
                        ? send(image)
                        : withLatestImage(this::send)) // another broker may just have created the topic
                .exceptionally(RegistryRouter::unexpected)
                .thenAccept(this::completeOrRepeat);
    }

    private void completeOrRepeat(RegistryResponse response) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (response.status() != RegistryErrors.UNAVAILABLE || elapsedMs >= parts.retryMs()) {
            result.complete(response);
            return;
        }
        backoffMs = BACKOFF.nextMs(backoffMs);
        after(backoffMs).execute(this::attempt);
    }

    private static Executor after(long ms) {
        return CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<RegistryResponse> withLatestImage(
            Function<ClusterImage, CompletableFuture<RegistryResponse>> action) {
        return catchUp.request()
                .thenCompose(isLatest -> isLatest
                        ? action.apply(parts.metadata().image())
                        : unavailable(
                                "Broker " + parts.brokerId() + " cannot reach the controller. Run: millrace doctor"));
    }

    private CompletableFuture<RegistryResponse> send(ClusterImage image) {
        if (InternalTopics.schemas(image).isEmpty()) {
            return sendWithoutTopic(image);
        }
        int leader = leader(image);
        if (leader < 0) {
            return unavailable("The schema registry is unavailable, because " + InternalTopics.SCHEMAS
                    + " has no leader. Run: millrace doctor");
        }
        CompletableFuture<RegistryResponse> response;
        if (leader == parts.brokerId()) {
            response = parts.local().submit(user, request);
        } else {
            response = new CompletableFuture<>();
            leaders.send(leader, user, request, response);
            abandonWhenReplaced(leader, response);
        }
        return response.thenCompose(answer -> confirm(leader, answer));
    }

    private static int leader(ClusterImage image) {
        return InternalTopics.schemas(image)
                .map(topic -> topic.partitions().getFirst().leader())
                .orElse(-1);
    }

    /** A leader that has lost power or hangs does not close its connections. */
    private void abandonWhenReplaced(int leader, CompletableFuture<RegistryResponse> response) {
        var _ = response.copy()
                .orTimeout(BACKOFF.maxMs(), TimeUnit.MILLISECONDS)
                .whenComplete((_, late) -> {
                    if (late != null && leader(parts.metadata().image()) == leader && !result.isDone()) {
                        abandonWhenReplaced(leader, response);
                    } else if (late != null) {
                        response.complete(replaced(leader));
                    }
                });
    }

    /** A leader that has just been replaced lacks the newest schemas. */
    private CompletableFuture<RegistryResponse> confirm(int leader, RegistryResponse response) {
        return Routes.needsCurrentLeader(request, response.status(), user.isBroker())
                ? withLatestImage(image ->
                        CompletableFuture.completedFuture(leader(image) == leader ? response : replaced(leader)))
                : CompletableFuture.completedFuture(response);
    }

    private static RegistryResponse replaced(int leader) {
        return RegistryErrors.unavailable("Broker " + leader + " no longer leads the schema registry. Try again");
    }

    private CompletableFuture<RegistryResponse> sendWithoutTopic(ClusterImage image) {
        return needsTopic
                ? CompletableFuture.completedFuture(createTopic(image))
                : parts.local()
                        .submitToEmpty(user, request)
                        .thenApply(answer -> answer.orElseGet(() -> createTopic(image)));
    }

    private RegistryResponse createTopic(ClusterImage image) {
        if (image.topic(InternalTopics.SCHEMAS).isPresent()) {
            return RegistryErrors.of(
                    500,
                    "The schema registry needs the name " + InternalTopics.SCHEMAS
                            + ", which an ordinary topic has. Copy its records to another topic, and delete it");
        }
        needsTopic = true;
        parts.createTopic().run();
        return RegistryErrors.unavailable("The topic " + InternalTopics.SCHEMAS
                + " has not been created yet. The log of broker " + parts.brokerId() + " has the reason");
    }

    private static CompletableFuture<RegistryResponse> unavailable(String message) {
        return CompletableFuture.completedFuture(RegistryErrors.unavailable(message));
    }
}
