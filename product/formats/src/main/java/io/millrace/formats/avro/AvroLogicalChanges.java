package io.millrace.formats.avro;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Finds the changes of a logical type after which the same bytes mean another value. Apache Avro resolves them without an error. */
final class AvroLogicalChanges {
    /** Debezium names the unit of a plain number in {@code connect.name}, and declares no logical type. */
    private static final Map<String, String> DEBEZIUM_TIMES = Map.of(
            "io.debezium.time.Date", "date",
            "io.debezium.time.Time", "time-millis",
            "io.debezium.time.MicroTime", "time-micros",
            "io.debezium.time.NanoTime", "time-nanos",
            "io.debezium.time.Timestamp", "timestamp-millis",
            "io.debezium.time.MicroTimestamp", "timestamp-micros",
            "io.debezium.time.NanoTimestamp", "timestamp-nanos");

    private AvroLogicalChanges() {}

    /** @param reader a type that can read the writer's bytes */
    static Optional<String> problem(Schema reader, Schema writer) {
        String read = meaning(reader);
        String written = meaning(writer);
        // A plain number or string keeps its value when it gets or loses a logical type. The bytes of a decimal do not.
        boolean keepsValue = (read.isEmpty() || written.isEmpty()) && !(read + written).contains("decimal");
        if (!read.equals(written) && !keepsValue) {
            return Optional.of("the reader's type " + (read.isEmpty() ? AvroText.describe(reader) : read)
                    + " would read the writer's " + (written.isEmpty() ? AvroText.describe(writer) : written)
                    + " as another value. Keep the type, and add a field for the new one");
        }
        if (reader.getLogicalType() instanceof LogicalTypes.Decimal narrow
                && writer.getLogicalType() instanceof LogicalTypes.Decimal wide
                && narrow.getPrecision() < wide.getPrecision()) {
            return Optional.of("the reader's precision is " + narrow.getPrecision() + ", but the writer's is "
                    + wide.getPrecision() + ", so clients can round its values");
        }
        return Optional.empty();
    }

    /** A decimal that the library ignores counts as declared, so that the next version can correct a quoted scale. */
    private static String meaning(Schema type) {
        return AvroLogicalValues.declaresDecimal(type)
                ? "decimal with scale " + Objects.requireNonNullElse(type.getObjectProp("scale"), 0)
                : DEBEZIUM_TIMES.getOrDefault(
                        String.valueOf(type.getProp("connect.name")), AvroLogicalValues.name(type));
    }
}
