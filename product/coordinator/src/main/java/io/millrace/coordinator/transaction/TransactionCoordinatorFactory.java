package io.millrace.coordinator.transaction;

import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Creates transaction coordinators. */
public final class TransactionCoordinatorFactory {
    private TransactionCoordinatorFactory() {}

    /**
     * Creates a coordinator that leads no shard yet. Closing it does not stop the threads of the environment.
     *
     * @param producerIds allocates producer ids
     */
    public static TransactionCoordinator coordinator(
            TransactionConfig config,
            ShardEnvironment environment,
            Supplier<CompletableFuture<Long>> producerIds,
            TransactionMarkerWriter markers) {
        return new TransactionCoordinatorService(
                config,
                environment,
                new ShardLimits(config.maxWaitingRequests(), config.maxBatchBytes()),
                producerIds,
                markers);
    }
}
