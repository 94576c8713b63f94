package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assign.Assignors;
import java.util.List;

/**
 * The configuration of consumer groups, {@code group.consumer.*}.
 *
 * @param sessionTimeoutMs how long the coordinator waits for a heartbeat before it removes a member
 * @param heartbeatIntervalMs how often members are told to send heartbeats
 * @param assignmentIntervalMs minimum time between two assignments of a group
 * @param maxSize maximum number of members of a group
 * @param assignors names of the allowed assignors, the default first
 */
public record ConsumerGroupConfig(
        Bounded sessionTimeoutMs,
        Bounded heartbeatIntervalMs,
        Bounded assignmentIntervalMs,
        int maxSize,
        List<String> assignors,
        MigrationPolicy migration) {
    public static final ConsumerGroupConfig DEFAULTS = new ConsumerGroupConfig(
            new Bounded(45_000, 45_000, 60_000),
            new Bounded(5_000, 5_000, 15_000),
            new Bounded(1_000, 0, 15_000),
            Integer.MAX_VALUE,
            List.of("uniform", "range"),
            MigrationPolicy.BIDIRECTIONAL);

    /** @throws IllegalArgumentException if there is no assignor, an unknown one, or the maximum size is below 1 */
    public ConsumerGroupConfig {
        assignors = List.copyOf(assignors);
        if (maxSize < 1) {
            throw new IllegalArgumentException("group.consumer.max.size is " + maxSize + ", must be at least 1");
        }
        if (assignors.isEmpty()) {
            throw new IllegalArgumentException("group.consumer.assignors is empty, must name uniform, range or both");
        }
        for (String name : assignors) {
            if (Assignors.named(name).isEmpty()) {
                throw new IllegalArgumentException("group.consumer.assignors names the unknown assignor " + name
                        + ", must name uniform, range or both");
            }
        }
    }

    /** A broker-wide value, and the range for groups that have their own. */
    public record Bounded(int value, int min, int max) {
        int clamp(int groupValue) {
            return Math.clamp(groupValue, min, max);
        }
    }
}
