package io.millrace.coordinator;

import java.util.function.IntSupplier;

/**
 * Limits of one shard.
 *
 * @param maxPendingCommands commands that may wait for execution; more are answered COORDINATOR_LOAD_IN_PROGRESS, which makes clients
 *     retry later
 * @param maxBatchBytes {@code max.message.bytes} of the internal topic, which may change at any time: the size of the largest batch.
 *     Commands wait when twice as much is not committed yet
 */
public record ShardLimits(int maxPendingCommands, IntSupplier maxBatchBytes) {
    public ShardLimits {
        if (maxPendingCommands < 1) {
            throw new IllegalArgumentException("maxPendingCommands is " + maxPendingCommands + ", must be at least 1");
        }
    }
}
