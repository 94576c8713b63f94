package io.millrace.cli.config;

import java.util.Locale;

/**
 * The result of checking one key of a broker's configuration file.
 *
 * @param advice the difference, and what to write instead. Empty for a key that works as in Kafka
 */
record KeyVerdict(String key, Status status, String advice) {
    /** In the order of urgency. */
    enum Status {
        INVALID,
        WORKS_DIFFERENTLY,
        NO_EFFECT,
        WORKS;

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    boolean isInvalid() {
        return status == Status.INVALID;
    }
}
