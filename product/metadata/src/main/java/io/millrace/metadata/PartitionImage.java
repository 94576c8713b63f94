package io.millrace.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A partition in the cluster image: its replicas, in-sync replicas and leader.
 *
 * @param replicas broker ids, preferred leader first; during a reassignment the target replicas, then the ones to remove
 * @param inSync broker ids of the in-sync replicas; can be empty
 * @param leader broker id, or {@link #NO_LEADER}
 * @param leaderEpoch grows when the leader changes or restarts
 * @param partitionEpoch grows with every change of the partition
 * @param recovery candidates for leadership when no replica is in sync
 * @param reassignment replicas that are being added and removed
 * @param directories id of the log directory of each replica (KIP-858); empty if all are {@link #UNASSIGNED}
 */
public record PartitionImage(
        List<Integer> replicas,
        List<Integer> inSync,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        Recovery recovery,
        Reassignment reassignment,
        List<Uuid> directories) {
    public static final int NO_LEADER = -1;

    /** Directory of a replica whose broker has not reported it yet. */
    public static final Uuid UNASSIGNED = Uuid.ZERO_UUID;

    /** Directory of a replica that has lost all its records with a disk, until it is in sync again. */
    public static final Uuid LOST = new Uuid(0, 1);

    public PartitionImage {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
        directories = directories.stream().allMatch(UNASSIGNED::equals) ? List.<Uuid>of() : List.copyOf(directories);
    }

    /** A partition without recovery, reassignment or known directories. */
    public PartitionImage(
            List<Integer> replicas, List<Integer> inSync, int leader, int leaderEpoch, int partitionEpoch) {
        this(replicas, inSync, leader, leaderEpoch, partitionEpoch, Recovery.NONE, Reassignment.NONE, List.of());
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /** Whether a broker has reported that its replica has damaged records. */
    public boolean isDamaged(int brokerId) {
        return recovery.damaged.contains(brokerId);
    }

    public boolean isReassigning() {
        return !reassignment.adding.isEmpty() || !reassignment.removing.isEmpty();
    }

    /** Whether all replicas that a reassignment adds are in sync, and none of those that it removes is known to have all committed records. */
    public boolean hasReplacementsInSync() {
        return hasLeader()
                && !reassignment.newTargets().isEmpty()
                && inSync.containsAll(reassignment.newTargets())
                && reassignment.removing.stream()
                        .noneMatch(id -> inSync.contains(id) || recovery.eligible.contains(id));
    }

    /** The replicas after the current reassignment, if there is one. */
    public List<Integer> targetReplicas() {
        return PartitionChangeBuilder.without(replicas, reassignment.removing());
    }

    /** The log directory in which a broker stores its replica. */
    public Uuid directory(int brokerId) {
        int index = replicas.indexOf(brokerId);
        return index < 0 || directories.isEmpty() ? UNASSIGNED : directories.get(index);
    }

    /**
     * State for the election of a leader when no replica is in sync (KIP-966), or some are damaged.
     *
     * @param eligible eligible leader replicas: not in sync, but with every committed record. They left the in-sync replicas when fewer
     *     than min.insync.replicas remained, and nothing was committed since
     * @param lastLeader the last leader, if the partition has none now; at most one
     * @param recovering whether the leader was elected uncleanly and has not finished the recovery yet (KIP-704)
     * @param damaged replicas that have reported damaged records. They lead only if no other replica can
     */
    public record Recovery(
            List<Integer> eligible, List<Integer> lastLeader, boolean recovering, List<Integer> damaged) {
        public static final Recovery NONE = new Recovery(List.of(), List.of(), false);

        public Recovery {
            eligible = List.copyOf(eligible);
            lastLeader = List.copyOf(lastLeader);
            damaged = List.copyOf(damaged);
        }

        /** Without damaged replicas. */
        public Recovery(List<Integer> eligible, List<Integer> lastLeader, boolean recovering) {
            this(eligible, lastLeader, recovering, List.of());
        }
    }

    /**
     * A reassignment in progress (KIP-455).
     *
     * @param adding replicas that a cancellation removes. Those that only an earlier target had are in both lists
     * @param removing replicas to remove when all others are in sync
     */
    public record Reassignment(List<Integer> adding, List<Integer> removing) {
        public static final Reassignment NONE = new Reassignment(List.of(), List.of());

        public Reassignment {
            adding = List.copyOf(adding);
            removing = List.copyOf(removing);
        }

        /** The added replicas that stay when the reassignment completes. */
        public List<Integer> newTargets() {
            return PartitionChangeBuilder.without(adding, removing);
        }
    }

    /** Whether the replica of a broker may have all committed records. */
    public boolean mayBeCompleteOn(int brokerId) {
        return inSync.contains(brokerId)
                || recovery.eligible().contains(brokerId)
                || recovery.lastLeader().contains(brokerId);
    }
}
