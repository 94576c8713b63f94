package io.millrace.simulation.check;

import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks what the members of a consumer group are told: the owners of partitions, and committed offsets. */
public final class GroupChecker {
    /** A member stays in the group for this time after a heartbeat, however wrong the clocks are. */
    private static final long MIN_SESSION_NANOS = 1_900 * Timeline.MILLIS;

    private final Timeline timeline;
    private final Violations violations;
    private final boolean generationsRestart;
    private final Map<String, Long> lastHeartbeatNanos = new HashMap<>();
    private final Map<Integer, String> owners = new HashMap<>();
    private final Map<Assignment, String> assignments = new HashMap<>();
    private final Map<Integer, Long> committed = new HashMap<>();

    /** Commits without a response. The network can deliver them after later ones, and the coordinator cannot tell. */
    private final Set<Commit> unanswered = new HashSet<>();

    private record Commit(int partition, long offset) {}

    private record Assignment(int generation, int partition) {}

    /** @param generationsRestart whether the group can change its protocol while it is empty, after which its generations start again */
    public GroupChecker(Timeline timeline, Violations violations, boolean generationsRestart) {
        this.generationsRestart = generationsRestart;
        this.timeline = timeline;
        this.violations = violations;
    }

    /** A member was told that it owns a partition in a generation, or member epoch. */
    public void onAssigned(String member, int generation, int partition) {
        String other = assignments.putIfAbsent(new Assignment(generation, partition), member);
        if (!generationsRestart && other != null && !other.equals(member)) {
            violations.add(
                    Invariant.ONE_OWNER_PER_GENERATION,
                    "partition %d is assigned to both %s and %s in generation %d",
                    partition,
                    other,
                    member,
                    generation);
        }
    }

    /** A member got the response to a heartbeat that it had sent to the present coordinator at this time. */
    public void onHeartbeat(String member, long sentNanos) {
        lastHeartbeatNanos.put(member, sentNanos);
    }

    /** A member starts to read a partition. The previous owner must have released it, or have sent no heartbeat for its session timeout. */
    public void onStarted(String member, int partition) {
        String previous = owners.put(partition, member);
        if (previous != null && !previous.equals(member)) {
            long silentNanos = timeline.nowNanos() - lastHeartbeatNanos.getOrDefault(previous, 0L);
            if (silentNanos < MIN_SESSION_NANOS) {
                violations.add(
                        Invariant.ONE_OWNER_PER_GENERATION,
                        "%s got partition %d, but %s has not released it and sent a heartbeat %d ms ago",
                        member,
                        partition,
                        previous,
                        silentNanos / Timeline.MILLIS);
            }
        }
    }

    /** With the classic protocol, the previous owner can be active and not know of the new generation yet. */
    public void onStartedInNewGeneration(int partition) {
        owners.remove(partition);
    }

    public void onReleased(String member, int partition) {
        owners.remove(partition, member);
    }

    /** The last offset whose commit was acknowledged; 0 without one. */
    public long committed(int partition) {
        return committed.getOrDefault(partition, 0L);
    }

    public void onCommitted(int partition, long offset) {
        committed.put(partition, offset);
    }

    public void onCommitUnanswered(int partition, long offset) {
        unanswered.add(new Commit(partition, offset));
    }

    /**
     * A member has fetched a committed offset.
     *
     * @param minOffset the committed offset when it sent the request
     */
    public void onFetched(String member, int partition, long offset, long minOffset) {
        if (offset < minOffset && !unanswered.contains(new Commit(partition, offset))) {
            violations.add(
                    Invariant.COMMITTED_OFFSETS_NEVER_DECREASE,
                    "%s has fetched committed offset %d of partition %d, but %d was committed before",
                    member,
                    offset,
                    partition,
                    minOffset);
        }
    }
}
