package io.millrace.metadata.standby;

import java.util.Comparator;

/**
 * Names the primary of two clusters. Both store the highest epoch that they know. A planned switch and each forced action begin a new one. The
 * component names are stored.
 *
 * @param number 0 until the roles have changed at feature level 12
 * @param sinceMs the time of day at which it began. If both clusters were forced without contact, the later action wins
 */
public record RoleEpoch(long number, String primaryId, long sinceMs) {
    private static final Comparator<RoleEpoch> ORDER = Comparator.comparingLong(RoleEpoch::number)
            .thenComparingLong(RoleEpoch::sinceMs)
            .thenComparing(RoleEpoch::primaryId);

    public static RoleEpoch first(String primaryId) {
        return new RoleEpoch(0, primaryId, 0);
    }

    public RoleEpoch next(String nextPrimaryId, long nowMs) {
        return new RoleEpoch(number + 1, nextPrimaryId, nowMs);
    }

    /** The first epoch replaces no other, because each cluster derives it from its own link. */
    public boolean replaces(RoleEpoch other) {
        return number > 0 && ORDER.compare(this, other) > 0;
    }
}
