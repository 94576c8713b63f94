package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes JSON as values of a schema of Connect. An absent property gets the default, and null stays null. */
record JsonPayloadReader(String id, Schema schema, AtomicBoolean hasWarned) implements PayloadReader {
    private static final Logger LOG = LoggerFactory.getLogger(JsonPayloadReader.class);

    static final ObjectReader EXACT = SchemaJson.reader(4 * SchemaLimits.DEPTH_MAX)
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    JsonPayloadReader(String id, Schema schema) {
        this(id, schema, new AtomicBoolean());
    }

    @Override
    public SchemaAndValue read(FramedBytes.Payload payload) throws IOException {
        JsonNode json = EXACT.readTree(Utils.toArray(payload.bytes()));
        return new SchemaAndValue(schema, value(schema, json, this::warnOfUndeclared));
    }

    private void warnOfUndeclared(String name) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "Leaving out the property {}, and any other that the JSON Schema {} does not declare. Add them to it",
                    SchemaJson.excerpt(new TextNode(name)),
                    id);
        }
    }

    /** @param leftOut gets the names of properties that their struct lacks */
    static @Nullable Object value(Schema schema, JsonNode json, Consumer<String> leftOut) {
        if (json.isMissingNode()) {
            return ConnectValues.orDefault(schema, schema.defaultValue());
        }
        if (json.isNull()) {
            if (!schema.isOptional()) {
                throw new DataException("it is null, which its schema does not allow");
            }
            return null;
        }
        try {
            return ConnectValues.toLogical(schema, present(schema, json, leftOut));
        } catch (ArithmeticException | IllegalArgumentException e) {
            throw new DataException(SchemaJson.excerpt(json) + " does not fit its schema: " + e.getMessage(), e);
        }
    }

    private static Object present(Schema schema, JsonNode json, Consumer<String> leftOut) {
        return switch (schema.type()) {
            case INT8, INT16, INT32, INT64 -> ConnectValues.integer(schema.type(), integer(json));
            case FLOAT32 -> finite(number(json).floatValue());
            case FLOAT64 -> finite(number(json).doubleValue());
            case BOOLEAN -> expect(json, json.isBoolean(), "a boolean").booleanValue();
            case STRING -> json.isTextual() ? json.textValue() : json.toString();
            case BYTES ->
                json.isNumber() && Decimal.LOGICAL_NAME.equals(schema.name())
                        ? ConnectValues.scaled(schema, json.decimalValue())
                        : Base64.getDecoder()
                                .decode(expect(json, json.isTextual(), "Base64").textValue());
            case ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                expect(json, json.isArray(), "an array")
                        .forEach(each -> list.add(value(schema.valueSchema(), each, leftOut)));
                yield list;
            }
            case MAP -> map(schema, expect(json, json.isContainerNode(), "a map"), leftOut);
            case STRUCT -> struct(schema, expect(json, json.isObject(), "an object"), leftOut);
        };
    }

    private static BigDecimal number(JsonNode json) {
        return expect(json, json.isNumber(), "a number").decimalValue();
    }

    private static long integer(JsonNode json) {
        return expect(
                        json,
                        json.canConvertToExactIntegral() && json.canConvertToLong(),
                        "an integer of at most 64 bits with a sign")
                .longValue();
    }

    private static Number finite(Number number) {
        if (Double.isInfinite(number.doubleValue())) {
            throw new ArithmeticException("it is too large");
        }
        return number;
    }

    private static JsonNode expect(JsonNode json, boolean fits, String expected) {
        if (!fits) {
            throw new DataException(SchemaJson.excerpt(json) + " is not " + expected);
        }
        return json;
    }

    private static Object map(Schema schema, JsonNode json, Consumer<String> leftOut) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        if (json.isObject()) {
            json.forEachEntry((key, value) -> map.put(
                    value(schema.keySchema(), new TextNode(key), leftOut),
                    value(schema.valueSchema(), value, leftOut)));
        } else {
            json.forEach(entry -> map.put(
                    value(schema.keySchema(), entry.path("key"), leftOut),
                    value(schema.valueSchema(), entry.path("value"), leftOut)));
        }
        return map;
    }

    private static Struct struct(Schema schema, JsonNode json, Consumer<String> leftOut) {
        json.forEachEntry((name, _) -> {
            if (schema.field(name) == null) {
                leftOut.accept(name);
            }
        });
        var struct = new Struct(schema);
        for (Field field : schema.fields()) {
            try {
                struct.put(field, value(field.schema(), json.path(field.name()), leftOut));
            } catch (DataException e) {
                throw ConnectValues.inField(field.name(), e);
            }
        }
        return struct;
    }
}
