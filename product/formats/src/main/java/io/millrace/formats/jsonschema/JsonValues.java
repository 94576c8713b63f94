package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.JsonProblems.NumberLimitException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads schemas and payloads within limits, and compares JSON values. */
final class JsonValues {
    /** Arithmetic with a number such as 1e999999999 takes minutes. */
    private static final int EXPONENT_MAX = 1_000;

    private static final int PLAIN_EXPONENT_MAX = 20;
    private static final ObjectReader PLAIN =
            SchemaJson.reader(SchemaLimits.DEPTH_MAX).forType(Object.class);
    private static final ObjectReader EXACT = PLAIN.forType(JsonNode.class)
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .with(new BoundedNumbers());

    private JsonValues() {}

    static JsonNode readSchema(String text) throws InvalidSchemaException {
        return SchemaJson.read(EXACT, text);
    }

    /** Reads text that is known to be valid. */
    static JsonNode readAgain(String text) {
        try {
            return EXACT.readTree(text);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JsonNode readExact(ByteBuffer payload) throws SchemaMismatchException {
        return (JsonNode) Objects.requireNonNull(read(EXACT, payload));
    }

    static @Nullable Object readPlain(ByteBuffer payload) throws SchemaMismatchException {
        return read(PLAIN, payload);
    }

    private static @Nullable Object read(ObjectReader reader, ByteBuffer payload) throws SchemaMismatchException {
        try {
            return payload.hasArray()
                    ? reader.readValue(payload.array(), payload.arrayOffset() + payload.position(), payload.remaining())
                    : reader.readValue(new ByteBufferBackedInputStream(payload.duplicate()));
        } catch (IOException | NumberFormatException e) {
            throw new SchemaMismatchException("The payload " + SchemaJson.problem(e), e);
        }
    }

    /** JSON text that is the same for equal values, such as 1 and 1.0, or objects with keys in another order. */
    static String key(JsonNode value) {
        StringBuilder text = new StringBuilder();
        appendKey(value, text);
        return text.toString();
    }

    private static void appendKey(JsonNode value, StringBuilder text) {
        if (value.isArray()) {
            text.append('[');
            for (int i = 0; i < value.size(); i++) {
                appendKey(value.get(i), text.append(i == 0 ? "" : ","));
            }
            text.append(']');
        } else if (value.isObject()) {
            text.append('{');
            String separator = "";
            for (String name :
                    value.propertyStream().map(Map.Entry::getKey).sorted().toList()) {
                appendString(name, text.append(separator));
                appendKey(value.get(name), text.append(':'));
                separator = ",";
            }
            text.append('}');
        } else if (value.isNumber()) {
            BigDecimal number = value.decimalValue().stripTrailingZeros();
            text.append(Math.abs(number.scale()) <= PLAIN_EXPONENT_MAX ? number.toPlainString() : number.toString());
        } else if (value.isTextual()) {
            appendString(value.textValue(), text);
        } else {
            text.append(value.asText());
        }
    }

    private static void appendString(String value, StringBuilder text) {
        JsonStringEncoder.getInstance().quoteAsString(value, text.append('"'));
        text.append('"');
    }

    private static final class BoundedNumbers extends JsonNodeFactory {
        private static final long serialVersionUID = 1;

        @Override
        public ValueNode numberNode(BigDecimal value) {
            if (value.scale() > EXPONENT_MAX || value.scale() < -EXPONENT_MAX) {
                throw new NumberLimitException(
                        "the exponent of " + SchemaJson.excerpt(value) + " exceeds " + EXPONENT_MAX);
            }
            return super.numberNode(value);
        }
    }
}
