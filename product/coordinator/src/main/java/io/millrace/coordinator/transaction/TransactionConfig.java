package io.millrace.coordinator.transaction;

import java.util.function.IntSupplier;

/**
 * Configuration of the transaction coordinator, with Kafka's keys and defaults.
 *
 * @param partitions {@code transaction.state.log.num.partitions}; has no effect once the topic exists
 * @param maxTimeoutMs {@code transaction.max.timeout.ms}
 * @param idExpirationMs {@code transactional.id.expiration.ms}
 * @param expiryCheckIntervalMs {@code transaction.remove.expired.transaction.cleanup.interval.ms}
 * @param maxBatchBytes current {@code max.message.bytes} of the topic. All partitions of a transaction must fit one batch
 * @param maxWaitingRequests requests that may wait for one shard; more are answered COORDINATOR_LOAD_IN_PROGRESS
 */
public record TransactionConfig(
        int partitions,
        int maxTimeoutMs,
        long idExpirationMs,
        long expiryCheckIntervalMs,
        IntSupplier maxBatchBytes,
        int maxWaitingRequests) {
    private static final long DAY_MS = 24 * 60 * 60 * 1000L;

    public static final TransactionConfig DEFAULTS =
            new TransactionConfig(50, 900_000, 7 * DAY_MS, 3_600_000, () -> 1_048_588, 10_000);

    /** @throws IllegalArgumentException if a value is too small; the message names its key */
    public TransactionConfig {
        requireAtLeast("transaction.state.log.num.partitions", partitions, 1);
        requireAtLeast("transaction.max.timeout.ms", maxTimeoutMs, 1);
        requireAtLeast("transactional.id.expiration.ms", idExpirationMs, 1);
        requireAtLeast("transaction.remove.expired.transaction.cleanup.interval.ms", expiryCheckIntervalMs, 1);
        requireAtLeast("maxWaitingRequests", maxWaitingRequests, 1);
    }

    private static void requireAtLeast(String key, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(key + " is " + value + ", must be at least " + min);
        }
    }
}
