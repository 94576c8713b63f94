package io.millrace.formats.schema;

import java.util.Map;
import java.util.Optional;

/**
 * The rule for changes of logical types in all schema formats: the same bytes must mean the same value. A meaning is the name of an Avro
 * logical type or a decimal with its scale, and is empty for a plain type. Pure.
 */
public final class LogicalMeanings {
    private static final String CONNECT_DECIMAL = "org.apache.kafka.connect.data.Decimal";
    private static final Map<String, String> CONNECT_TIMES = Map.ofEntries(
            Map.entry("org.apache.kafka.connect.data.Date", "date"),
            Map.entry("org.apache.kafka.connect.data.Time", "time-millis"),
            Map.entry("org.apache.kafka.connect.data.Timestamp", "timestamp-millis"),
            Map.entry("io.debezium.time.Date", "date"),
            Map.entry("io.debezium.time.Time", "time-millis"),
            Map.entry("io.debezium.time.MicroTime", "time-micros"),
            Map.entry("io.debezium.time.NanoTime", "time-nanos"),
            Map.entry("io.debezium.time.Timestamp", "timestamp-millis"),
            Map.entry("io.debezium.time.MicroTimestamp", "timestamp-micros"),
            Map.entry("io.debezium.time.NanoTimestamp", "timestamp-nanos"),
            Map.entry("io.debezium.time.MicroDuration", "duration-micros"),
            Map.entry("io.debezium.time.NanoDuration", "duration-nanos"));

    private LogicalMeanings() {}

    public static String decimal(Object scale) {
        return "decimal with scale " + scale;
    }

    /**
     * Returns the meaning of a schema name of Kafka Connect or Debezium.
     *
     * @param scale that of a decimal which is stored as unscaled bytes; empty if each value has its own scale
     */
    public static String ofConnect(String name, Optional<?> scale) {
        return name.equals(CONNECT_DECIMAL)
                ? scale.map(LogicalMeanings::decimal).orElse("")
                : CONNECT_TIMES.getOrDefault(name, "");
    }

    /** A plain number or string keeps its value when it gets or loses a logical type. The bytes of a decimal do not. */
    public static Optional<String> problem(String read, String written) {
        boolean keepsValue = (read.isEmpty() || written.isEmpty()) && !(read + written).contains("decimal");
        return keepsValue || read.equals(written)
                ? Optional.empty()
                : Optional.of("the reader's " + (read.isEmpty() ? "plain type" : "type " + read)
                        + " would read the writer's " + (written.isEmpty() ? "plain type" : written)
                        + " as another value. Keep the type, and add a field for the new one");
    }
}
