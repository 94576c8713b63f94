package io.millrace.teams;

import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.CheckSchedule;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adds up this broker's part of the stored bytes of the teams that have a limit for them. It measures a topic again when it has got records. Idle
 * topics, which only shrink, are measured at a fixed rate, so that they add no cost. Safe for any thread.
 */
public final class StoredBytes {
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> byTopic = new HashMap<>();
    private final Map<String, Long> byPrefix = new HashMap<>();
    private List<TeamLimits> counted = List.of();
    private long allDueMs = Long.MIN_VALUE;
    private volatile boolean hasNewTopics;

    /** @param partitions the number that was looked at */
    record Size(long bytes, long partitions) {}

    /** Lets the next count measure a topic. It is cheap. */
    void changed(String topic) {
        if (!changed.contains(topic)) {
            changed.add(topic);
        }
    }

    /** Lets the next count measure all topics, as after a change of leaders. */
    void topicsChanged() {
        hasNewTopics = true;
    }

    /**
     * Returns the bytes by prefix.
     *
     * @param topics provides all that have a replica on this broker
     */
    synchronized Map<String, Long> count(
            List<TeamLimits> teams, Supplier<Collection<String>> topics, Function<String, Size> sizes, long nowMs) {
        List<String> due = List.copyOf(changed);
        due.forEach(changed::remove);
        if (hasNewTopics || nowMs >= allDueMs || !teams.equals(counted)) {
            hasNewTopics = false;
            counted = teams;
            byTopic.clear();
            byPrefix.clear();
            long partitions = 0;
            for (String topic : topics.get()) {
                partitions += measure(topic, sizes);
            }
            allDueMs = nowMs + partitions * TeamCounter.INTERVAL_MS / CheckSchedule.IDLE_PER_ROUND;
        } else {
            due.forEach(topic -> measure(topic, sizes));
        }
        return Map.copyOf(byPrefix);
    }

    /** Returns the number of partitions that it has looked at. */
    private long measure(String topic, Function<String, Size> sizes) {
        List<TeamLimits> owners =
                counted.stream().filter(team -> team.covers(topic)).toList();
        if (owners.isEmpty()) {
            return 0;
        }
        Size size = sizes.apply(topic);
        long growth = size.bytes - byTopic.getOrDefault(topic, 0L);
        byTopic.compute(topic, (_, _) -> size.bytes == 0 ? null : size.bytes);
        owners.forEach(team -> byPrefix.merge(team.prefix(), growth, Long::sum));
        return size.partitions;
    }
}
