package io.millrace.connect.supervision;

import com.google.common.collect.Sets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.runtime.AbstractStatus;

/**
 * Recognizes the statuses of a connector and its tasks that belong to its previous configuration. Kafka Connect restarts all of them after a
 * change, but shows the old status until then. Pure: times come from a monotonic clock. For one thread.
 */
final class OutdatedStatuses {
    /** Kafka Connect restarts no task if the change has no effect, as with another reference to the same secret. */
    private static final long WAIT_MS_MAX = 25_000;

    private final Map<Object, AbstractStatus<?>> latest = new HashMap<>();

    /** By identity, because a restart can end in an equal status. */
    private final Set<AbstractStatus<?>> outdated = Sets.newIdentityHashSet();

    private long changedMs;

    void noteChange(long nowMs) {
        outdated.clear();
        outdated.addAll(latest.values());
        changedMs = nowMs;
    }

    /** Returns true if the status is outdated. A paused or stopped part stays so, whatever the configuration is. */
    boolean observe(long nowMs, AbstractStatus<?> status) {
        latest.put(status.id(), status);
        boolean isActive =
                status.state() == AbstractStatus.State.RUNNING || status.state() == AbstractStatus.State.FAILED;
        return isActive && outdated.contains(status) && nowMs - changedMs < WAIT_MS_MAX;
    }
}
