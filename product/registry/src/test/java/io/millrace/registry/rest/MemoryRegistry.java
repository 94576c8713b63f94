package io.millrace.registry.rest;

import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardLog;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.metadata.ClusterImage;
import io.millrace.registry.state.RegistryCoordinator;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A registry for tests, also those of other modules. It keeps its state in memory, and its caller has every permission. */
public final class MemoryRegistry implements RegistryTransport, AutoCloseable {
    private static final int PENDING_COMMANDS_MAX = 10_000;

    private final CoordinatorThreads threads = new CoordinatorThreads(1);
    private final RegistryCoordinator coordinator;
    private final RegistryApi api;

    public MemoryRegistry() {
        ShardEnvironment threaded = threads.environment(new DiscardingLog());
        // Without threads of its own, the shard is loaded when the election returns.
        ShardEnvironment direct =
                new ShardEnvironment(threaded.log(), threaded.clock(), threaded.timer(), Runnable::run, Runnable::run);
        coordinator = new RegistryCoordinator(
                "memory",
                direct,
                new ShardLimits(PENDING_COMMANDS_MAX, () -> RegistryApi.REQUEST_CHARS_MAX),
                () -> ClusterImage.EMPTY);
        coordinator.onElection(0, 0);
        api = new RegistryApi(coordinator, StandbyGuard.NONE);
    }

    private static final class DiscardingLog implements ShardLog {
        @Override
        public CompletableFuture<Long> append(
                int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
            return CompletableFuture.completedFuture(0L);
        }

        @Override
        public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
            return CompletableFuture.allOf();
        }
    }

    @Override
    public RegistryResponse send(RegistryRequest request) {
        return send(request, RegistryCaller.BROKER);
    }

    public RegistryResponse send(RegistryRequest request, RegistryCaller caller) {
        return api.submit(request, caller).join();
    }

    @Override
    public void close() {
        api.close();
        coordinator.close();
        threads.close();
    }
}
