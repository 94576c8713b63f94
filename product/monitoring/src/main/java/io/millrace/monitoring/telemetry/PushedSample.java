package io.millrace.monitoring.telemetry;

import java.util.List;

/**
 * The value of one metric that a client has pushed.
 *
 * @param kind how a new value changes the previous one
 */
record PushedSample(Series series, Kind kind, double value) {
    /**
     * Identifies a time series of Prometheus.
     *
     * @param labels names and values in turn, sorted by name. No name occurs twice
     */
    record Series(String family, List<String> labels) {
        private static final int CHARS_MIN = 180;
        private static final int CHARS_PER_STRING_MIN = 20;

        /** The size for the memory limit. A series with short names still needs a meter, and an object for each label. */
        int chars() {
            int length =
                    family.length() + labels.stream().mapToInt(String::length).sum();
            return Math.max(length, Math.max(CHARS_MIN, CHARS_PER_STRING_MIN * labels.size()));
        }
    }

    enum Kind {
        GAUGE,
        /** A counter whose value is the total since the client started. */
        TOTAL,
        /** A counter whose value is the increase since the previous push. */
        INCREASE
    }
}
