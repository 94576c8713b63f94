package io.millrace.api.report;

import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * A request for the rows of a report.
 *
 * @param argument a topic, a group, or for changes the earliest time in ms; empty for everything
 */
public record ActivityQuery(Subject subject, String argument) {

    /** The argument that adds the samples of the last five minutes to {@link Subject#TRAFFIC}, the oldest first. */
    public static final String HISTORY = "history";

    /** The argument of a plan that leaves pinned partitions alone. */
    public static final String KEEP_PINNED = "keep-pinned";

    /** The reports. */
    public enum Subject {
        TOPICS,
        DELETED,
        /** Logs that the metadata does not know. The argument is a topic id. */
        UNKNOWN,
        WRITERS,
        CLIENTS,
        DISKS,
        CHANGES,
        LAG,
        BROKERS,
        TRAFFIC,
        REPAIR,
        BALANCE,
        PINS,
        /** Searches all logs for lost files, and lists the logs in {@code returned}. */
        FILES,
        /** Damaged records that are not repaired. */
        DAMAGE,
        /** As {@link #DAMAGE} for one partition, after a check of the {@linkplain DamageRow#place place} in the argument. */
        SUSPECT,
        /** Missing and damaged objects that were not uploaded again. */
        LOST_OBJECTS,
        MEMORY,
        /** The services and files outside the brokers on which they depend. */
        DEPENDENCIES,
        /** The bytes between racks. */
        RACKS,
        /** The partitions of tiered topics. */
        TIERED,
        /** The brokers' use of the object store. With the argument {@code check} they test it first. */
        STORE
    }

    public long sinceMs() {
        try {
            return argument.isEmpty() ? 0 : Long.parseLong(argument);
        } catch (NumberFormatException e) {
            throw new InvalidRequestException("The report of changes needs a time in ms since 1970.", e);
        }
    }
}
