package io.millrace.connect.converter.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/** Stores the name, version, documentation and parameters of Connect's schemas, under the keys that Confluent's converters use for Avro. */
public final class SchemaAttributes {
    public static final String NAME = "connect.name";
    public static final String DOC = "connect.doc";
    public static final String VERSION = "connect.version";
    public static final String PARAMETERS = "connect.parameters";
    public static final String DEFAULT = "connect.default";

    /** Names Connect's type where the format has none of its own. */
    public static final String TYPE = "connect.type";

    /** The name of a field if the format does not allow it. */
    public static final String FIELD_NAME = "connect.field.name";

    private SchemaAttributes() {}

    public static ObjectNode of(Schema schema) {
        ObjectNode attributes = JsonNodeFactory.instance.objectNode();
        if (schema.doc() != null) {
            attributes.put(DOC, schema.doc());
        }
        if (schema.version() != null) {
            attributes.put(VERSION, schema.version());
        }
        if (schema.parameters() != null) {
            ObjectNode parameters = attributes.putObject(PARAMETERS);
            schema.parameters().forEach(parameters::put);
        }
        if (schema.name() != null) {
            attributes.put(NAME, schema.name());
        }
        return attributes;
    }

    /** Leaves the attributes that the builder has already. */
    public static Schema build(SchemaBuilder builder, JsonNode attributes, boolean isOptional) {
        if (builder.name() == null && attributes.hasNonNull(NAME)) {
            builder.name(attributes.path(NAME).asText());
        }
        if (builder.version() == null && attributes.hasNonNull(VERSION)) {
            builder.version(attributes.path(VERSION).asInt());
        }
        if (attributes.hasNonNull(DOC)) {
            builder.doc(attributes.path(DOC).asText());
        }
        attributes.path(PARAMETERS).forEachEntry((key, value) -> builder.parameter(key, value.asText()));
        return (isOptional ? builder.optional() : builder).build();
    }

    /** The type of a 32-bit integer of a format. */
    public static Schema.Type smallInteger(JsonNode attributes) {
        return switch (attributes.path(TYPE).asText()) {
            case "int8" -> Schema.Type.INT8;
            case "int16" -> Schema.Type.INT16;
            default -> Schema.Type.INT32;
        };
    }
}
