package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.OptionalDefaults;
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
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** Decodes JSON as values of a schema of Connect. An absent property gets the default, and null stays null. */
record JsonPayloadReader(Schema schema, OptionalDefaults defaults, AllowedLosses losses) implements PayloadReader {
    static final ObjectReader EXACT = SchemaJson.reader(4 * SchemaLimits.DEPTH_MAX)
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    @Override
    public SchemaAndValue read(FramedBytes.Payload payload) throws IOException {
        JsonNode json = EXACT.readTree(Utils.toArray(payload.bytes()));
        return new SchemaAndValue(schema, value(schema, json));
    }

    @Nullable
    Object value(Schema schema, JsonNode json) {
        if (json.isMissingNode()) {
            return ConnectValues.orDefault(schema, defaults.of(schema));
        }
        if (json.isNull()) {
            if (!schema.isOptional()) {
                throw new DataException("it is null, which its schema does not allow");
            }
            return null;
        }
        try {
            return ConnectValues.toLogical(schema, present(schema, json));
        } catch (ArithmeticException | IllegalArgumentException e) {
            throw new DataException(SchemaJson.excerpt(json) + " does not fit its schema: " + e.getMessage(), e);
        }
    }

    private Object present(Schema schema, JsonNode json) {
        return switch (schema.type()) {
            case INT8, INT16, INT32, INT64 -> ConnectValues.integer(schema.type(), integer(json));
            case FLOAT32 -> floating(json, number(json).floatValue());
            case FLOAT64 -> floating(json, number(json).doubleValue());
            case BOOLEAN -> expect(json, json.isBoolean(), "a boolean").booleanValue();
            case STRING ->
                JsonSchemaMapping.isJsonText(schema)
                        ? json.toString()
                        : expect(json, json.isTextual(), "a string").textValue();
            case BYTES ->
                json.isNumber() && Decimal.LOGICAL_NAME.equals(schema.name())
                        ? ConnectValues.scaled(schema, json.decimalValue())
                        : Base64.getDecoder()
                                .decode(expect(json, json.isTextual(), "Base64").textValue());
            case ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                expect(json, json.isArray(), "an array").forEach(each -> list.add(value(schema.valueSchema(), each)));
                yield list;
            }
            case MAP -> map(schema, expect(json, json.isContainerNode(), "a map"));
            case STRUCT -> struct(schema, expect(json, json.isObject(), "an object"));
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

    private Number floating(JsonNode json, Number nearest) {
        if (Double.isInfinite(nearest.doubleValue())) {
            throw new ArithmeticException("it is too large");
        }
        if (!losses.digits() && !keepsDigits(json, nearest)) {
            throw AllowedLosses.rounded(SchemaJson.excerpt(json), nearest);
        }
        return nearest;
    }

    /**
     * Few decimal fractions have an exact double, and libraries print the same double with different lengths, such as 0.1 and
     * 0.10000000000000001. So a fraction counts as kept if the double differs by less than one unit of its last digit.
     */
    private static boolean keepsDigits(JsonNode json, Number nearest) {
        BigDecimal given = json.decimalValue();
        if (nearest.doubleValue() == 0) {
            return given.signum() == 0;
        }
        if (new BigDecimal(nearest.toString()).compareTo(given) == 0) {
            return true;
        }
        BigDecimal unit = json.isIntegralNumber() ? BigDecimal.ONE : given.ulp();
        return new BigDecimal(nearest.doubleValue()).subtract(given).abs().compareTo(unit) < 0;
    }

    private static JsonNode expect(JsonNode json, boolean fits, String expected) {
        if (!fits) {
            throw new DataException(SchemaJson.excerpt(json) + " is not " + expected);
        }
        return json;
    }

    private Object map(Schema schema, JsonNode json) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        if (json.isObject()) {
            json.forEachEntry((key, value) ->
                    map.put(value(schema.keySchema(), new TextNode(key)), value(schema.valueSchema(), value)));
        } else {
            json.forEach(entry -> map.put(
                    value(schema.keySchema(), entry.path("key")), value(schema.valueSchema(), entry.path("value"))));
        }
        return map;
    }

    private Struct struct(Schema schema, JsonNode json) {
        json.forEachEntry((name, _) -> {
            if (schema.field(name) == null && !losses.fields()) {
                throw AllowedLosses.droppedField("the property " + SchemaJson.excerpt(new TextNode(name)));
            }
        });
        return ConnectValues.struct(schema, field -> value(field.schema(), json.path(field.name())));
    }
}
