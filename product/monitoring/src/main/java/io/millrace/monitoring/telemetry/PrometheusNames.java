package io.millrace.monitoring.telemetry;

import java.util.Locale;
import java.util.regex.Pattern;

/** Converts the names that clients send to valid names of Prometheus, of a limited length. */
final class PrometheusNames {
    static final int LENGTH_MAX = 200;

    /** Keeps the metrics of clients apart from those of the broker. */
    private static final String FAMILY_PREFIX = "kafka_client_";

    private static final String KAFKA_PREFIX = "org.apache.kafka.";
    private static final String TOTAL = "_total";
    private static final Pattern INVALID = Pattern.compile("[^a-zA-Z0-9_]");
    /** Names that start with two underscores are reserved. */
    private static final Pattern INVALID_START = Pattern.compile("^[^a-zA-Z]+");

    private PrometheusNames() {}

    /** For example {@code kafka_client_producer_record_send_total} for {@code org.apache.kafka.producer.record.send.total}. */
    static String family(String metric, boolean isCounter) {
        String name = shorten(metric.startsWith(KAFKA_PREFIX) ? metric.substring(KAFKA_PREFIX.length()) : metric);
        String family = FAMILY_PREFIX + INVALID.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT);
        return isCounter && !family.endsWith(TOTAL) ? family + TOTAL : family;
    }

    static String label(String attribute) {
        String name = INVALID.matcher(shorten(attribute)).replaceAll("_");
        return INVALID_START.matcher(name).find() || name.isEmpty()
                ? "attribute_" + INVALID_START.matcher(name).replaceFirst("")
                : name;
    }

    static String shorten(String text) {
        return text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX);
    }
}
