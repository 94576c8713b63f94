package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The invariants of classic groups and their offsets, checked against everything that clients are told. */
public final class ClassicGroupInvariants {
    private record Slot(String group, int partition) {}

    private record Assignment(String group, int generation, String memberId) {}

    private record AssignedPartition(String group, int generation, byte partition) {}

    /** The highest offset that clients have sent. */
    private final Map<Slot, Long> sentOffsets = new HashMap<>();
    /** The highest offset whose commit has succeeded. */
    private final Map<Slot, Long> committedOffsets = new HashMap<>();

    private final Map<Assignment, List<Byte>> assignments = new HashMap<>();
    private final Map<AssignedPartition, String> owners = new HashMap<>();

    /**
     * In one generation, each member has one assignment and each partition has one owner.
     *
     * @param identity the instance ID of a static member, which may change its member ID; otherwise the member ID
     */
    public void onAssignment(String group, int generation, String identity, String memberId, byte[] assignment) {
        List<Byte> partitions = new ArrayList<>();
        for (byte partition : assignment) {
            partitions.add(partition);
            String owner = owners.putIfAbsent(new AssignedPartition(group, generation, partition), identity);
            assertThat(owner == null ? identity : owner)
                    .as("owner of %d in generation %d of %s", partition, generation, group)
                    .isEqualTo(identity);
        }
        List<Byte> before = assignments.putIfAbsent(new Assignment(group, generation, memberId), partitions);
        assertThat(before == null ? partitions : before)
                .as("assignment of %s in generation %d of %s", memberId, generation, group)
                .isEqualTo(partitions);
    }

    /** The next offset to commit. Clients only send increasing offsets, so committed offsets must never decrease. */
    public long nextOffset(String group, int partition) {
        return sentOffsets.merge(new Slot(group, partition), 1L, Long::sum);
    }

    public void onCommit(String group, int partition, long offset) {
        committedOffsets.merge(new Slot(group, partition), offset, Math::max);
    }

    /** The highest committed offset that clients know of; -1 if there is none. */
    public long committedOffset(String group, int partition) {
        return committedOffsets.getOrDefault(new Slot(group, partition), -1L);
    }

    /** @param minimum {@link #committedOffset} when the request was sent */
    public void onFetch(String group, int partition, long offset, long minimum) {
        assertThat(offset)
                .as("committed offset of %s-%d", group, partition)
                .isBetween(minimum, Math.max(-1L, sentOffsets.getOrDefault(new Slot(group, partition), -1L)));
    }

    /** Generations and offsets of a deleted group start again. */
    public void onDelete(String group) {
        committedOffsets.keySet().removeIf(slot -> slot.group().equals(group));
        assignments.keySet().removeIf(assignment -> assignment.group().equals(group));
        owners.keySet().removeIf(partition -> partition.group().equals(group));
    }
}
