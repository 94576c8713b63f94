package io.millrace.connect.converter.value;

import java.util.IdentityHashMap;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the defaults of optional fields apart from their schemas. Kafka's transformations and its {@code JsonConverter} replace null with
 * the default of a schema, so only the reader of a record may know the default.
 */
public final class OptionalDefaults {
    private final IdentityHashMap<Schema, Object> removed = new IdentityHashMap<>();

    /** Returns a copy of a schema in which no optional field has a default. */
    public Schema removeFrom(Schema schema) {
        return copy(schema, false);
    }

    private Schema copy(Schema schema, boolean isField) {
        Object value = schema.defaultValue();
        Schema copy = new ConnectSchema(
                schema.type(),
                schema.isOptional(),
                isField && schema.isOptional() ? null : value,
                schema.name(),
                schema.version(),
                schema.doc(),
                schema.parameters(),
                schema.type() == Schema.Type.STRUCT
                        ? schema.fields().stream()
                                .map(field -> new Field(field.name(), field.index(), copy(field.schema(), true)))
                                .toList()
                        : null,
                schema.type() == Schema.Type.MAP ? schema.keySchema() : null,
                schema.type() == Schema.Type.MAP || schema.type() == Schema.Type.ARRAY
                        ? removeFrom(schema.valueSchema())
                        : null);
        if (value != null) {
            removed.put(copy, value);
        }
        return copy;
    }

    /** Returns the default that a schema has, or that it had before {@link #removeFrom}. */
    public @Nullable Object of(Schema schema) {
        return removed.getOrDefault(schema, schema.defaultValue());
    }
}
