package io.millrace.registry.rest;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.state.HeapSizes;
import io.millrace.registry.rest.Routes.Route;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RegistryStore;
import io.millrace.system.BlockingPool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of the REST API on the registry's leader. Safe for any thread; no method blocks. Look-ups have threads of their own,
 * so that they do not wait for requests that parse schemas. Idle threads end.
 */
public final class RegistryApi implements AutoCloseable {
    /** The size of the largest body of a request. */
    public static final int REQUEST_CHARS_MAX = 8 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RegistryApi.class);

    /** Stands for the registry before its topic exists. */
    private static final RegistryStore EMPTY = new RegistryStore() {
        @Override
        public CompletableFuture<RegistryState> read() {
            return CompletableFuture.completedFuture(RegistryState.EMPTY);
        }

        @Override
        public <T> CompletableFuture<Written<T>> write(Function<Changes, T> write) {
            Changes changes = new Changes(RegistryState.EMPTY, 0);
            T result = write.apply(changes);
            return changes.isEmpty()
                    ? CompletableFuture.completedFuture(new Written<>(result, false))
                    : CompletableFuture.failedFuture(
                            new RegistryException(ErrorCode.NO_LEADER, "The registry's topic does not exist."));
        }
    };

    private final RegistryStore store;
    private final Routes routes;
    private final StandbyGuard standby;
    private final BlockingPool lookUps = new BlockingPool("registry-read", 4);

    /** Most of these threads wait for the log, which commits their records together. */
    private final BlockingPool others = new BlockingPool("registry-write", 16);

    public RegistryApi(RegistryStore store, StandbyGuard standby) {
        this.routes = new Routes(standby.newIds());
        this.standby = standby;
        this.store = store;
    }

    /** Checks what the URL allows to check. The leader checks it again. */
    public static Optional<RegistryResponse> refusalBeforeBody(RegistryRequest request, RegistryCaller caller) {
        try {
            Target target = Target.parse(request.target());
            Route route = Routes.TABLE.find(request.method(), target.path());
            route.beforeBody()
                    .accept(new Call(target, route.parameters(target.path()), "", caller, EMPTY, RegistryState.EMPTY));
            return Optional.empty();
        } catch (RegistryException e) {
            return Optional.of(error(request, e));
        }
    }

    /** The future never fails. The status 503 means that the leader is elsewhere or not ready, and that the request can be repeated. */
    public CompletableFuture<RegistryResponse> submit(RegistryRequest request, RegistryCaller caller) {
        return submit(request, caller, store);
    }

    /**
     * Answers a request while the registry's topic does not exist.
     *
     * @return empty for a valid and permitted write, which needs the topic
     */
    public CompletableFuture<Optional<RegistryResponse>> submitToEmpty(RegistryRequest request, RegistryCaller caller) {
        return submit(request, caller, EMPTY)
                .thenApply(response ->
                        Optional.of(response).filter(_ -> response.status() != ErrorCode.NO_LEADER.status()));
    }

    private CompletableFuture<RegistryResponse> submit(
            RegistryRequest request, RegistryCaller caller, RegistryStore source) {
        try {
            if (request.body().length() > REQUEST_CHARS_MAX) {
                throw new RegistryException(
                        ErrorCode.TOO_LARGE,
                        "The request has " + request.body().length() + " characters, but the limit is "
                                + REQUEST_CHARS_MAX + ".");
            }
            Target target = Target.parse(request.target());
            Route route = routes.find(request.method(), target.path());
            Executor pool =
                    request.method().equals("GET") && !target.text("format").equals("serialized") ? lookUps : others;
            return source.read()
                    .thenApplyAsync(
                            state -> answer(
                                    route,
                                    new Call(
                                            target,
                                            route.parameters(target.path()),
                                            request.body(),
                                            caller,
                                            standby.guard(source, request.method(), target, caller),
                                            state)),
                            pool)
                    .exceptionally(failure -> error(request, failure));
        } catch (RegistryException e) {
            return CompletableFuture.completedFuture(error(request, e));
        }
    }

    private static RegistryResponse answer(Route route, Call call) {
        long start = System.nanoTime();
        try {
            route.beforeBody().accept(call);
            return route.handler().apply(call);
        } finally {
            call.caller().worked(System.nanoTime() - start - call.waitedNanos());
        }
    }

    private static RegistryResponse error(RegistryRequest request, Throwable failure) {
        Throwable cause = ErrorMapping.cause(failure);
        if (cause instanceof RegistryException known) {
            return Responses.error(known.error(), String.valueOf(known.getMessage()));
        }
        if (cause instanceof RejectedExecutionException) {
            return Responses.error(ErrorCode.STORE_UNAVAILABLE, "The broker is stopping. Try again.");
        }
        LOG.error(
                "The schema registry cannot answer {} {}",
                request.method(),
                HeapSizes.shortened(request.target()),
                cause);
        return Responses.error(
                ErrorCode.STORE_ERROR, "Unexpected error: " + cause + ". See the log of the registry's leader.");
    }

    /** Takes no further requests. Those that have begun are still answered. */
    @Override
    public void close() {
        lookUps.shutdown();
        others.shutdown();
    }
}
