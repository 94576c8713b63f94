package io.millrace.metadata.repair;

import java.util.Locale;

/** The purpose of an automatic move. */
public enum MoveKind {
    /** Replaces the replicas of an absent broker or a failed log directory. */
    REPAIR,
    /** Adds replicas that are missing because the cluster was smaller. */
    GROWTH,
    /** Spreads the load. */
    BALANCE;

    /** The name in reports and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
