package io.millrace.broker.metrics;

import java.util.List;

/** The samples of one metric in one scrape, in the data model of Prometheus. */
record MetricFamily(String name, Type type, String help, List<Sample> samples) {
    enum Type {
        GAUGE,
        COUNTER,
        HISTOGRAM
    }

    /**
     * @param suffix of the family's name
     * @param labels names and values in turn
     */
    record Sample(String suffix, String value, List<String> labels) {}
}
