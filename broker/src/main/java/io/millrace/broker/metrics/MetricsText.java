package io.millrace.broker.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects the samples of a scrape, and writes the Prometheus text format, version 0.0.4: for each metric family HELP, TYPE and its samples.
 *
 * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
 */
final class MetricsText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final List<MetricFamily> families = new ArrayList<>();

    /** Starts a family of values that can go up and down. */
    MetricsText gauge(String name, String help) {
        return begin(name, MetricFamily.Type.GAUGE, help);
    }

    /** Starts a family of values that only increase while the process runs. Its name ends in {@code _total}. */
    MetricsText counter(String name, String help) {
        return begin(name, MetricFamily.Type.COUNTER, help);
    }

    /** Starts a family of {@code _bucket}, {@code _sum} and {@code _count} samples. */
    MetricsText histogram(String name, String help) {
        return begin(name, MetricFamily.Type.HISTOGRAM, help);
    }

    private MetricsText begin(String name, MetricFamily.Type type, String help) {
        families.add(new MetricFamily(name, type, help, new ArrayList<>()));
        return this;
    }

    /** Adds the only sample of a family without labels. */
    MetricsText sample(long value) {
        return sample(Long.toString(value));
    }

    /** Adds the only sample of a family without labels, with a fraction. */
    MetricsText sample(String value) {
        return sample("", value);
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
        families.getLast().samples().add(new MetricFamily.Sample(suffix, value, List.of(labels)));
        return this;
    }

    /** Adds a sample with several labels. */
    MetricsText sample(Map<String, String> labels, long value) {
        return sample(
                "",
                Long.toString(value),
                labels.entrySet().stream()
                        .flatMap(label -> Stream.of(label.getKey(), label.getValue()))
                        .toArray(String[]::new));
    }

    /** Adds the buckets, the sum and the count of a histogram of durations. The last count has no bound. */
    void buckets(String label, String labelValue, List<Long> boundsMicros, List<Long> counts, long totalNanos) {
        long cumulative = 0;
        for (int bucket = 0; bucket < counts.size(); bucket++) {
            cumulative += counts.get(bucket);
            String bound = bucket < boundsMicros.size() ? Double.toString(boundsMicros.get(bucket) / 1e6) : "+Inf";
            sample("_bucket", Long.toString(cumulative), label, labelValue, "le", bound);
        }
        sample("_sum", Double.toString(totalNanos / 1e9), label, labelValue);
        sample("_count", Long.toString(cumulative), label, labelValue);
    }

    List<MetricFamily> families() {
        return families;
    }

    private static String escape(String raw) {
        return raw.replace("\\", "\\\\").replace("\n", "\\n");
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (MetricFamily family : families) {
            text.append("# HELP " + family.name() + ' ' + escape(family.help()) + '\n');
            text.append("# TYPE " + family.name() + ' ' + family.type().name().toLowerCase(Locale.ROOT) + '\n');
            for (MetricFamily.Sample sample : family.samples()) {
                text.append(family.name()).append(sample.suffix());
                appendLabels(text, sample.labels());
                text.append(' ').append(sample.value()).append('\n');
            }
        }
        return text.toString();
    }

    private static void appendLabels(StringBuilder text, List<String> labels) {
        for (int i = 0; i < labels.size(); i += 2) {
            text.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
            text.append(escape(labels.get(i + 1)).replace("\"", "\\\"")).append('"');
        }
        text.append(labels.isEmpty() ? "" : "}");
    }
}
