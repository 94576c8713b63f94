package io.millrace.metadata.move;

import java.util.Locale;

/**
 * Replicas of one broker that are unavailable, and the state of their replacement.
 *
 * @param elapsedMs time for which controllers have seen the outage. It is a duration, so that it does not depend on the clocks of
 *     brokers, and does not include the time in which the whole cluster was down
 */
public record Outage(int brokerId, Cause cause, long elapsedMs, State state) {
    /** The reason why the replicas are unavailable. */
    public enum Cause {
        /** The broker is fenced or was removed. */
        ABSENT_BROKER,
        /** A log directory of the broker is offline. */
        FAILED_DISK
    }

    /** The state of the replacement: copying, or the reason why it waits. */
    public enum State {
        /** auto.repair.delay.ms has not passed. */
        DELAY,
        /** The broker is in maintenance. */
        MAINTENANCE,
        /** So many brokers are absent that a network fault is likelier than their loss. */
        TOO_MANY_ABSENT,
        /** Replicas are being copied, or wait for other copies to finish. */
        COPYING,
        /** Each broker that accepts replicas has one of these partitions already. */
        NO_BROKER,
        /** No broker that could take the replicas has the space. */
        NO_SPACE,
        /** The partitions have no leader to copy from. */
        NO_LEADER,
        /** The partitions are in a reassignment that a user has started. */
        USER_REASSIGNMENT,
        /** Not all brokers have reported their free space to this controller. */
        NO_LOAD_REPORTS;

        /** The name in reports and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
