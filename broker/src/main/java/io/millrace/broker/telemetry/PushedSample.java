package io.millrace.broker.telemetry;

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
        int chars() {
            return family.length() + labels.stream().mapToInt(String::length).sum();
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
