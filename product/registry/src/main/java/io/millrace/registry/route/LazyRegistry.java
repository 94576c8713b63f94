package io.millrace.registry.route;

import io.millrace.broker.quota.ClientQuotas;
import io.millrace.coordinator.ShardElectionListener;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.registry.rest.RegistryApi;
import io.millrace.registry.rest.RegistryCaller;
import io.millrace.registry.rest.StandbyGuard;
import io.millrace.registry.state.RegistryCoordinator;
import io.millrace.security.acl.ClientAccess;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the registry of this broker at its first request or election, so that a broker without schemas does not pay for it. Safe for any thread. */
public final class LazyRegistry implements LocalRegistry, ShardElectionListener, AutoCloseable {
    private final Supplier<RegistryCoordinator> factory;
    private final ClientQuotas quotas;
    private final StandbyGuard standby;

    /** Written with the lock of this object, as the field below. */
    private volatile @Nullable Created created;

    private boolean closed;

    private record Created(RegistryCoordinator coordinator, RegistryApi api) {}

    public LazyRegistry(Supplier<RegistryCoordinator> factory, ClientQuotas quotas, StandbyGuard standby) {
        this.standby = standby;
        this.factory = factory;
        this.quotas = quotas;
    }

    /** Empty if the broker has stopped. */
    private synchronized Optional<Created> open() {
        if (created == null && !closed) {
            RegistryCoordinator coordinator = factory.get();
            created = new Created(coordinator, new RegistryApi(coordinator, standby));
        }
        return Optional.ofNullable(created);
    }

    @Override
    public CompletableFuture<RegistryResponse> submit(ClientAccess user, RegistryRequest request) {
        return open().map(registry -> as(user, caller -> registry.api().submit(request, caller)))
                .orElseGet(() -> CompletableFuture.completedFuture(stopped()));
    }

    @Override
    public CompletableFuture<Optional<RegistryResponse>> submitToEmpty(ClientAccess user, RegistryRequest request) {
        return open().map(registry -> as(user, caller -> registry.api().submitToEmpty(request, caller)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(stopped())));
    }

    private <T> CompletableFuture<T> as(ClientAccess user, Function<RegistryCaller, CompletableFuture<T>> request) {
        if (user.isBroker()) {
            return request.apply(RegistryCaller.BROKER);
        }
        UserCaller caller = UserCaller.of(user, quotas);
        return request.apply(caller).whenComplete((_, _) -> caller.close());
    }

    private static RegistryResponse stopped() {
        return RegistryErrors.unavailable("The broker is shutting down. Use another one");
    }

    /** The size of the registry; empty unless this broker leads it. */
    public Optional<RegistryCoordinator.Counts> counts() {
        return leads(0)
                ? Optional.ofNullable(created)
                        .map(registry -> registry.coordinator().counts())
                : Optional.empty();
    }

    /** The estimated heap of each subject; empty unless this broker leads the registry. Waits for its shard. */
    public Map<String, Long> sizes() {
        Created registry = created;
        return registry != null && leads(0) ? registry.coordinator().sizes() : Map.of();
    }

    @Override
    public void onPartitions(int count) {
        // The topic keeps its single partition.
    }

    @Override
    public void onElection(int partition, int leaderEpoch) {
        open().ifPresent(registry -> registry.coordinator().onElection(partition, leaderEpoch));
    }

    @Override
    public void onResignation(int partition) {
        open().ifPresent(registry -> registry.coordinator().onResignation(partition));
    }

    @Override
    public boolean leads(int partition) {
        Created registry = created;
        return registry != null && registry.coordinator().leads(partition);
    }

    @Override
    public void close() {
        Created registry;
        synchronized (this) {
            registry = created;
            created = null;
            closed = true;
        }
        if (registry != null) {
            registry.coordinator().close();
            registry.api().close();
        }
    }
}
