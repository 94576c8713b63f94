package io.millrace.replication.throttle;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Throttled replicas of one topic, from the topic's configuration: {@code *} for all, or {@code PARTITION:BROKER,...}
 * (KIP-73).
 *
 * @param listed the {@code PARTITION:BROKER} entries; null for all replicas
 */
record ThrottledReplicas(@Nullable Set<String> listed) {
    static final ThrottledReplicas NONE = new ThrottledReplicas(Set.of());

    static ThrottledReplicas of(@Nullable String value) {
        if (value == null || value.isBlank()) {
            return NONE;
        }
        return value.equals("*")
                ? new ThrottledReplicas(null)
                : new ThrottledReplicas(Set.copyOf(List.of(value.split(","))));
    }

    boolean contains(int partition, int brokerId) {
        return listed == null || (!listed.isEmpty() && listed.contains(partition + ":" + brokerId));
    }
}
