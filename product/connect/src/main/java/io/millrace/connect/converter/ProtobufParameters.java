package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.SchemaAttributes;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;

/** Stores what Protobuf cannot express in the {@code params} of the options {@code confluent.field_meta} and {@code message_meta}. */
final class ProtobufParameters {
    /** Marks a field of a message type whose value is never null. */
    static final String REQUIRED = "connect.required";

    /** The {@link SchemaAttributes#TYPE} of a message that stands for its only field. */
    static final String WRAPPER = "wrapper";

    /** The {@link SchemaAttributes#TYPE} of a message with a key and a value. */
    static final String ENTRY = "entry";

    static final String PREFIX = SchemaAttributes.PARAMETERS + '.';
    static final String PRECISION = "precision";

    private ProtobufParameters() {}

    static Map<String, String> of(Schema schema) {
        Map<String, String> params = new LinkedHashMap<>();
        ObjectNode attributes = SchemaAttributes.of(schema);
        attributes
                .path(SchemaAttributes.PARAMETERS)
                .forEachEntry((key, value) -> params.put(PREFIX + key, value.asText()));
        attributes.remove(SchemaAttributes.PARAMETERS);
        if (ProtobufLogicalValues.messageName(schema) != null) {
            attributes.remove(SchemaAttributes.NAME);
            attributes.remove(SchemaAttributes.VERSION);
        }
        if (Decimal.LOGICAL_NAME.equals(schema.name())) {
            rename(params, PREFIX + Decimal.SCALE_FIELD, Decimal.SCALE_FIELD);
            rename(params, PREFIX + AvroDeclaration.PRECISION, PRECISION);
        }
        attributes.forEachEntry((key, value) -> params.put(key, value.asText()));
        if (schema.type() == Schema.Type.INT8 || schema.type() == Schema.Type.INT16) {
            params.put(SchemaAttributes.TYPE, schema.type().getName());
        }
        if (schema.defaultValue() != null && schema.type().isPrimitive()) {
            Object value = ConnectValues.toPhysical(schema, schema.defaultValue());
            params.put(
                    SchemaAttributes.DEFAULT,
                    value instanceof byte[] bytes ? Base64.getEncoder().encodeToString(bytes) : value.toString());
        }
        return params;
    }

    private static void rename(Map<String, String> params, String from, String to) {
        String value = params.remove(from);
        if (value != null) {
            params.put(to, value);
        }
    }

    /** The input of {@link SchemaAttributes#build}. */
    static JsonNode attributes(Map<String, String> params) {
        ObjectNode attributes = JsonNodeFactory.instance.objectNode();
        ObjectNode parameters = JsonNodeFactory.instance.objectNode();
        params.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                parameters.put(key.substring(PREFIX.length()), value);
            } else if (key.equals(PRECISION)) {
                parameters.put(AvroDeclaration.PRECISION, value);
            } else {
                attributes.put(key, value);
            }
        });
        return attributes.set(SchemaAttributes.PARAMETERS, parameters);
    }

    static Schema withDefault(Schema schema, Map<String, String> params) {
        String text = params.get(SchemaAttributes.DEFAULT);
        if (text == null || !schema.type().isPrimitive()) {
            return schema;
        }
        try {
            Object value = switch (schema.type()) {
                case INT8, INT16, INT32, INT64 -> ConnectValues.integer(schema.type(), Long.parseLong(text));
                case FLOAT32 -> Float.valueOf(text);
                case FLOAT64 -> Double.valueOf(text);
                case BOOLEAN -> Boolean.valueOf(text);
                case BYTES -> Base64.getDecoder().decode(text);
                default -> text;
            };
            return ConnectValues.withDefault(schema, ConnectValues.toLogical(schema, value));
        } catch (IllegalArgumentException e) {
            throw new DataException(
                    SchemaAttributes.DEFAULT + " '" + text + "' is no "
                            + schema.type().getName(),
                    e);
        }
    }
}
