package io.millrace.broker.metrics;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes the Prometheus text format, version 0.0.4: for each metric family HELP, TYPE and its samples.
 *
 * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
 */
final class MetricsText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder text = new StringBuilder(4096);
    private String family = "";

    /** Starts a family of values that can go up and down. */
    MetricsText gauge(String name, String help) {
        return begin(name, "gauge", help);
    }

    /** Starts a family of values that only increase while the process runs. Its name ends in {@code _total}. */
    MetricsText counter(String name, String help) {
        return begin(name, "counter", help);
    }

    /** Starts a family of {@code _bucket}, {@code _sum} and {@code _count} samples. */
    MetricsText histogram(String name, String help) {
        return begin(name, "histogram", help);
    }

    private MetricsText begin(String name, String type, String help) {
        family = name;
        text.append("# HELP ").append(name).append(' ').append(escape(help)).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    /** Adds the only sample of a family without labels. */
    MetricsText sample(long value) {
        return sample(Long.toString(value));
    }

    /** Adds the only sample of a family without labels, with a fraction. */
    MetricsText sample(String value) {
        text.append(family).append(' ').append(value).append('\n');
        return this;
    }

    MetricsText sample(String label, String labelValue, long value) {
        return sample("", Long.toString(value), label, labelValue);
    }

    /**
     * Adds a sample with any number of labels.
     *
     * @param suffix of the family's name
     * @param labels names and values in turn
     */
    MetricsText sample(String suffix, String value, String... labels) {
        text.append(family).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            text.append(i == 0 ? '{' : ',')
                    .append(labels[i])
                    .append("=\"")
                    .append(escape(labels[i + 1]).replace("\"", "\\\""))
                    .append('"');
        }
        text.append("} ").append(value).append('\n');
        return this;
    }

    /** Adds a sample with several labels. */
    MetricsText sample(Map<String, String> labels, long value) {
        text.append(family)
                .append(labels.entrySet().stream()
                        .map(label -> label.getKey() + "=\""
                                + escape(label.getValue()).replace("\"", "\\\"") + '"')
                        .collect(Collectors.joining(",", "{", "} ")))
                .append(value)
                .append('\n');
        return this;
    }

    private static String escape(String raw) {
        return raw.replace("\\", "\\\\").replace("\n", "\\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
