package io.millrace.standby.simulation;

import java.util.function.Supplier;

/** The promises of a pair of clusters. */
enum PairInvariant {
    /** Two clusters take records only after a forced promotion or a start from older disks, and only until they reach each other. */
    ONE_PRIMARY,

    /** At the handover, the standby has the primary's records, groups and schemas, and no group that the primary has deleted. */
    SWITCH_LOSES_NOTHING,

    /** After a planned switch, the former primary reaches the new one, and has nothing to rewind. */
    FORMER_PRIMARY_CAN_FOLLOW,

    /** A forced promotion loses only the ends of logs, no more records than the status has shown, and none that is older than the lag. */
    LOSS_WAS_SHOWN,

    /** A primary from older disks does not take back a cut. A forced promotion would then remove the records that only the standby has. */
    CUT_NEVER_GOES_BACK,

    TRANSACTIONS_ARE_WHOLE,

    /** A cluster acknowledges a commit only if it still has the transaction's records, and has not been replaced as the primary. */
    COMMIT_IS_KEPT,

    /**
     * No offset is ahead of what its group has read. A group has an offset in the standby one round after its first commit, and older disks of the
     * primary do not take it away.
     */
    NO_GROUP_SKIPS,

    /** No log is truncated below an offset up to which it has compacted or uploaded, unless it starts again. */
    CLEANUP_IS_NOT_UNDONE,

    /** Without faults, the standby reaches a recent cut, also while the primary keeps creating topics. */
    STANDBY_CATCHES_UP;

    static final class Broken extends AssertionError {
        private static final long serialVersionUID = 1;

        final PairInvariant invariant;

        Broken(PairInvariant invariant, String details) {
            super(invariant + ": " + details);
            this.invariant = invariant;
        }
    }

    void require(boolean holds, Supplier<String> details) {
        if (!holds) {
            throw new Broken(this, details.get());
        }
    }
}
