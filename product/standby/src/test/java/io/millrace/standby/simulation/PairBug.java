package io.millrace.standby.simulation;

import java.util.Optional;

/** Takes the fix for a known fault out of the simulated clusters, to show that the simulation finds that fault. */
enum PairBug {
    NONE(Optional.empty()),
    ROLES_HAVE_NO_EPOCH(Optional.of(PairInvariant.ONE_PRIMARY)),
    STANDBY_TAKES_OFFSETS(Optional.of(PairInvariant.NO_GROUP_SKIPS)),
    FORMER_PRIMARY_TAKES_OFFSETS(Optional.of(PairInvariant.ONE_PRIMARY)),
    PRODUCERS_ARE_NOT_FENCED(Optional.of(PairInvariant.COMMIT_IS_KEPT)),
    RISK_IS_NOT_MEASURED_AFTER_OLDER_DISKS(Optional.of(PairInvariant.LOSS_WAS_SHOWN)),
    HELD_LOG_TAKES_ALL_MARKERS(Optional.of(PairInvariant.FORMER_PRIMARY_CAN_FOLLOW)),
    WAY_BACK_IS_NOT_PROBED(Optional.of(PairInvariant.FORMER_PRIMARY_CAN_FOLLOW)),
    GROUPS_ARE_COMPARED_WITH_A_MEMORY(Optional.of(PairInvariant.SWITCH_LOSES_NOTHING)),
    DELETED_GROUPS_STAY(Optional.of(PairInvariant.SWITCH_LOSES_NOTHING)),
    FORMER_PRIMARY_DELETES_GROUPS(Optional.of(PairInvariant.SWITCH_LOSES_NOTHING)),
    NEW_TOPICS_SPOIL_THE_CUT(Optional.of(PairInvariant.STANDBY_CATCHES_UP)),
    PROMOTION_KEEPS_ALL_COMMITS(Optional.of(PairInvariant.TRANSACTIONS_ARE_WHOLE)),
    NEW_GROUPS_WAIT_FOR_A_CUT(Optional.of(PairInvariant.NO_GROUP_SKIPS)),
    GROUPS_WITH_MEMBERS_GET_NO_OFFSETS(Optional.of(PairInvariant.NO_GROUP_SKIPS)),
    SWITCH_IGNORES_PENDING_OFFSETS(Optional.of(PairInvariant.SWITCH_LOSES_NOTHING)),
    COMMIT_IGNORES_PENDING_OFFSETS(Optional.of(PairInvariant.ONE_PRIMARY)),
    QUEUES_KEEP_FINISHED_JOBS(Optional.of(PairInvariant.NO_GROUP_SKIPS));

    private final String broken;

    PairBug(Optional<PairInvariant> broken) {
        this.broken = broken.map(PairInvariant::name).orElse("");
    }

    boolean breaks(PairInvariant invariant) {
        return invariant.name().equals(broken);
    }
}
