package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.SchemaAttributes;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** Writes the JSON Schema for a schema of Connect, with the keywords that Confluent's converter uses, and encodes its values. */
final class JsonPayloadWriter implements PayloadWriter {
    static final String INDEX = "connect.index";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final JsonMapper MAPPER = new JsonMapper();

    private final Schema root;
    private final boolean hasOpenObjects;
    private final boolean hasNumericDecimals;
    private final SchemaSource source;

    JsonPayloadWriter(Schema schema, boolean hasOpenObjects, boolean hasNumericDecimals) throws IOException {
        root = schema;
        this.hasOpenObjects = hasOpenObjects;
        this.hasNumericDecimals = hasNumericDecimals;
        source = new SchemaSource(SchemaType.JSON, declare(schema).toString());
    }

    @Override
    public SchemaSource source() {
        return source;
    }

    @Override
    public byte[] write(Object value) throws IOException {
        return MAPPER.writeValueAsBytes(json(root, value));
    }

    private ObjectNode declare(Schema schema) throws IOException {
        ObjectNode type = structure(schema);
        ObjectNode attributes = SchemaAttributes.of(schema);
        if (attributes.has(SchemaAttributes.NAME)) {
            type.set("title", attributes.remove(SchemaAttributes.NAME));
        }
        if (attributes.has(SchemaAttributes.DOC)) {
            type.set("description", attributes.remove(SchemaAttributes.DOC));
        }
        type.setAll(attributes);
        if (ConnectValues.hasJsonDefault(schema)) {
            type.set("default", json(schema, schema.defaultValue()));
        }
        if (!schema.isOptional()) {
            return type;
        }
        return JSON.objectNode().set("oneOf", JSON.arrayNode().add(type("null")).add(type));
    }

    private ObjectNode structure(Schema schema) throws IOException {
        String name = schema.type().getName();
        return switch (schema.type()) {
            case INT8, INT16, INT32, INT64 -> type("integer").put(SchemaAttributes.TYPE, name);
            case FLOAT32, FLOAT64 -> type("number").put(SchemaAttributes.TYPE, name);
            case BOOLEAN, STRING -> type(name);
            case BYTES -> type(isNumeric(schema) ? "number" : "string").put(SchemaAttributes.TYPE, name);
            case ARRAY -> type("array").set("items", declare(schema.valueSchema()));
            case MAP -> declareMap(schema).put(SchemaAttributes.TYPE, name);
            case STRUCT -> declareStruct(schema);
        };
    }

    private ObjectNode declareMap(Schema schema) throws IOException {
        if (ConnectValues.hasStringKeys(schema)) {
            return type("object").set("additionalProperties", declare(schema.valueSchema()));
        }
        ObjectNode entry = type("object");
        ObjectNode properties = entry.putObject("properties");
        properties.set("key", declare(schema.keySchema()).put(INDEX, 0));
        properties.set("value", declare(schema.valueSchema()).put(INDEX, 1));
        return type("array").set("items", entry);
    }

    /** No property is required, so that a reader with an added field accepts earlier records. */
    private ObjectNode declareStruct(Schema schema) throws IOException {
        ObjectNode object = type("object");
        ObjectNode properties = object.putObject("properties");
        for (Field field : schema.fields()) {
            properties.set(field.name(), declare(field.schema()).put(INDEX, field.index()));
        }
        return hasOpenObjects ? object : object.put("additionalProperties", false);
    }

    private static ObjectNode type(String name) {
        return JSON.objectNode().put("type", name);
    }

    private boolean isNumeric(Schema schema) {
        return hasNumericDecimals && Decimal.LOGICAL_NAME.equals(schema.name());
    }

    private JsonNode json(Schema schema, @Nullable Object given) throws IOException {
        Object logical = ConnectValues.orDefault(schema, given);
        if (logical == null) {
            return JSON.nullNode();
        }
        Object value = ConnectValues.toPhysical(schema, logical);
        return switch (schema.type()) {
            case INT8 -> JSON.numberNode((Byte) value);
            case INT16 -> JSON.numberNode((Short) value);
            case INT32 -> JSON.numberNode((Integer) value);
            case INT64 -> JSON.numberNode((Long) value);
            case FLOAT32 -> finite(JSON.numberNode((Float) value));
            case FLOAT64 -> finite(JSON.numberNode((Double) value));
            case BOOLEAN -> JSON.booleanNode((Boolean) value);
            case STRING -> JSON.textNode((String) value);
            case BYTES ->
                isNumeric(schema) ? DecimalNode.valueOf((BigDecimal) logical) : JSON.binaryNode((byte[]) value);
            case ARRAY -> {
                ArrayNode array = JSON.arrayNode();
                for (Object element : (Collection<?>) value) {
                    array.add(json(schema.valueSchema(), element));
                }
                yield array;
            }
            case MAP -> jsonOfMap(schema, (Map<?, ?>) value);
            case STRUCT -> {
                ObjectNode object = JSON.objectNode();
                ConnectValues.forEachField(
                        schema, value, (field, each) -> object.set(field.name(), json(field.schema(), each)));
                yield object;
            }
        };
    }

    private static JsonNode finite(JsonNode number) {
        if (!Double.isFinite(number.doubleValue())) {
            throw new DataException(
                    "JSON has no number " + number.doubleValue() + ". Use the converter for Avro or Protobuf");
        }
        return number;
    }

    private JsonNode jsonOfMap(Schema schema, Map<?, ?> map) throws IOException {
        boolean isObject = ConnectValues.hasStringKeys(schema);
        ObjectNode object = JSON.objectNode();
        ArrayNode entries = JSON.arrayNode();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            JsonNode key = json(schema.keySchema(), entry.getKey());
            JsonNode value = json(schema.valueSchema(), entry.getValue());
            if (isObject) {
                object.set(key.asText(), value);
            } else {
                entries.addObject().<ObjectNode>set("key", key).set("value", value);
            }
        }
        return isObject ? object : entries;
    }
}
