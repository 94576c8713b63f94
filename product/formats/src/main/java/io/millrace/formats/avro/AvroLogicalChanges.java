package io.millrace.formats.avro;

import io.millrace.formats.schema.LogicalMeanings;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Finds the changes of a logical type after which the same bytes mean another value. Apache Avro resolves them without an error. */
final class AvroLogicalChanges {
    private AvroLogicalChanges() {}

    /** @param reader a type that can read the writer's bytes */
    static Optional<String> problem(Schema reader, Schema writer) {
        Optional<String> changed = LogicalMeanings.problem(meaning(reader), meaning(writer));
        if (changed.isPresent()) {
            return changed;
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
        if (AvroLogicalValues.declaresDecimal(type)) {
            return LogicalMeanings.decimal(Objects.requireNonNullElse(type.getObjectProp("scale"), 0));
        }
        Optional<?> scale = type.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
                ? Optional.ofNullable(parameters.get("scale"))
                : Optional.empty();
        String ofConnect = LogicalMeanings.ofConnect(String.valueOf(type.getProp("connect.name")), scale);
        return ofConnect.isEmpty() ? AvroLogicalValues.name(type) : ofConnect;
    }
}
