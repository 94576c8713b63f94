package io.millrace.metadata.slow;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The work of one broker in the last seconds.
 *
 * @param isWarmingUp whether it has started so recently that its JVM is still compiling
 * @param diskBytesPerSecond what it appends to its logs
 * @param networkBytesPerSecond what its listeners receive and send
 * @param waitMs how long a record of its logs takes to become durable at a replica, by broker id. Its own id stands for its own flush, in any role
 * @param rare the ids whose wait is from so few appends that it says nothing against a broker, and serves only for comparison
 */
public record WorkReport(
        int brokerId,
        boolean isWarmingUp,
        long diskBytesPerSecond,
        long networkBytesPerSecond,
        Map<Integer, Long> waitMs,
        Set<Integer> rare) {
    /** The waits in a report can be this old. */
    public static final Duration HISTORY = Duration.ofSeconds(15);

    public WorkReport {
        waitMs = Map.copyOf(waitMs);
        rare = Set.copyOf(rare);
    }
}
