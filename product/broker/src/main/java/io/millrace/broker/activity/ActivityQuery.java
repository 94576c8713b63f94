package io.millrace.broker.activity;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * A request for a report. It travels as DescribeConfigs for a topic named {@code millrace:SCOPE:SUBJECT:ARGUMENT}. No
 * topic can have such a name, and every Kafka client can send it with its usual login.
 *
 * @param local whether only the rows of the receiving broker are wanted
 * @param argument a topic, a group, or for changes the earliest time in ms; empty for everything
 */
public record ActivityQuery(boolean local, Subject subject, String argument) {
    public static final String PREFIX = "millrace:";

    /** The argument that adds the samples of the last five minutes to {@link Subject#TRAFFIC}, the oldest first. Older brokers ignore it. */
    public static final String HISTORY = "history";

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
        /** Starts a check of the logs, or asks for its progress. The argument is a {@link VerifyRow.Request}. */
        VERIFY,
        /** As {@link #VERIFY} for the object store. The logs of a row are steps, its ranges bad objects, and its indexes rewritten ones. */
        READ_OBJECTS,
        /** As {@link #READ_OBJECTS}, without downloading records. */
        FIND_OBJECTS,
        /** Missing and damaged objects that were not uploaded again. */
        LOST_OBJECTS,
        MEMORY,
        /** The partitions of tiered topics. */
        TIERED,
        /** The brokers' use of the object store. With the argument {@code check} they test it first. */
        STORE
    }

    public String resourceName() {
        return PREFIX + (local ? "broker:" : "cluster:") + subject.name().toLowerCase(Locale.ROOT) + ':' + argument;
    }

    /** Returns nothing if the name is not that of a report. */
    public static Optional<ActivityQuery> parse(String resourceName) {
        for (Subject subject : Subject.values()) {
            for (boolean local : List.of(false, true)) {
                String start = new ActivityQuery(local, subject, "").resourceName();
                if (resourceName.startsWith(start)) {
                    return Optional.of(new ActivityQuery(local, subject, resourceName.substring(start.length())));
                }
            }
        }
        return Optional.empty();
    }

    long sinceMs() {
        try {
            return argument.isEmpty() ? 0 : Long.parseLong(argument);
        } catch (NumberFormatException e) {
            throw new InvalidRequestException("The report of changes needs a time in ms since 1970.", e);
        }
    }
}
