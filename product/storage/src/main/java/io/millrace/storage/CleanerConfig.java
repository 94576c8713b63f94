package io.millrace.storage;

/**
 * The configuration of log compaction for all logs of a store.
 *
 * @param threads {@code log.cleaner.threads}: logs that are compacted at the same time. 0 disables compaction
 * @param maxBytesPerSecond {@code log.cleaner.io.max.bytes.per.second}: limit for reads and writes of all threads together.
 *     Negative for no limit
 * @param keyBytes {@code log.cleaner.dedupe.buffer.size}: memory for keys, for all threads together
 * @param keyLoadFactor {@code log.cleaner.io.buffer.load.factor}: used share of that memory at which a log needs another pass
 * @param backoffMs {@code log.cleaner.backoff.ms}: pause between two searches for logs to compact
 */
public record CleanerConfig(
        int threads, double maxBytesPerSecond, long keyBytes, double keyLoadFactor, long backoffMs) {
    private static final double MIN_LOAD_FACTOR = 0.01;

    public CleanerConfig {
        maxBytesPerSecond = maxBytesPerSecond < 0 ? Double.MAX_VALUE : Math.max(1.0, maxBytesPerSecond);
        keyLoadFactor = Math.clamp(keyLoadFactor, MIN_LOAD_FACTOR, 1.0);
    }

    public static final CleanerConfig DEFAULTS = new CleanerConfig(1, Double.MAX_VALUE, 128 << 20, 0.9, 15_000);
}
