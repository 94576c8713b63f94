package io.millrace.metadata.move;

import java.util.Locale;

/** The purpose of an automatic move. */
public enum MoveKind {
    /** Replaces the replicas of an absent broker or a failed log directory ({@code auto.repair.enable}). */
    REPAIR,
    /** Adds replicas that are missing because the cluster was smaller. */
    GROWTH,
    /** Spreads the load. */
    BALANCE,
    /** Belongs to a {@link MoveRequest}. */
    REQUESTED;

    /** Whether the move comes from a plan that also chooses the leader. */
    public boolean isPlanned() {
        return this == BALANCE || this == REQUESTED;
    }

    /** Whether the move drops an unavailable replica once its replacement is in sync, without waiting for other unavailable ones. */
    public boolean replacesLostReplicas() {
        return this == REPAIR || this == REQUESTED;
    }

    /** The name in reports and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
