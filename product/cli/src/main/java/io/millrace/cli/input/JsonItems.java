package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.schema.ExactNumbers;
import io.millrace.formats.schema.UnpairedSurrogates;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes keys and values from JSON. A string is sent without its quotes, and null as null. */
public final class JsonItems {
    private static final int TIME_DIGITS_MAX = 30;

    /** The readers limit the size. */
    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private static final ObjectReader STRICT = MAPPER.readerFor(JsonNode.class);
    private static final ObjectReader WITH_NAN = STRICT.with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS);

    private JsonItems() {}

    /**
     * The value for an element from {@link JsonArrayReader}.
     *
     * @param staysJson whether a schema will read the result, so that a string needs its quotes
     */
    public static byte @Nullable [] value(byte[] element, boolean staysJson) {
        return element[0] == 'n' || element[0] == '"' ? bytes(parse(element), staysJson) : element;
    }

    /** @param name of a field of the object, or a path like {@code customer.id} */
    public static byte @Nullable [] field(byte[] json, String name) {
        JsonNode field = find(json, name, "key");
        if (field.isDouble() && !Double.isFinite(field.doubleValue())) {
            throw new RecordFormatException("its key '" + name + "' is " + field.asText() + ". Fill it in");
        }
        return bytes(field, false);
    }

    /** As {@link #field}, but returns the text of a time. It is empty for null. */
    public static String timeField(byte[] json, String name) {
        JsonNode field = find(json, name, "time");
        if (field.isBigDecimal() && Math.abs((long) field.decimalValue().scale()) <= TIME_DIGITS_MAX) {
            return field.decimalValue().toPlainString();
        }
        return field.isContainerNode() ? field.toString() : field.asText("");
    }

    private static JsonNode find(byte[] json, String name, String purpose) {
        JsonNode object = parse(WITH_NAN, json);
        JsonNode field = object.path(name);
        if (field.isMissingNode()) {
            field = object;
            for (String step : name.split("\\.", -1)) {
                field = field.path(step);
            }
        }
        if (field.isMissingNode()) {
            throw new RecordFormatException("it has no field '" + name + "' for the " + purpose);
        }
        return field;
    }

    static JsonNode parse(byte[] json) {
        return parse(STRICT, json);
    }

    private static JsonNode parse(ObjectReader reader, byte[] json) {
        try (JsonParser parser = new ExactNumbers(reader.createParser(json))) {
            return reader.readValue(parser);
        } catch (JsonProcessingException | CharConversionException | NumberFormatException e) {
            throw RecordFormatException.invalidJson(e);
        } catch (IOException e) {
            throw new UncheckedIOException("reading JSON from memory", e);
        }
    }

    static byte @Nullable [] bytes(JsonNode json, boolean staysJson) {
        if (json.isNull()) {
            return null;
        }
        String text = json.isTextual() && !staysJson
                ? storable(json.textValue())
                : UnpairedSurrogates.escapeIn(json.toString());
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the content of a JSON string, and rejects one that UTF-8 cannot hold. */
    public static String storable(String text) {
        Optional<String> problem = UnpairedSurrogates.problem(text);
        if (problem.isPresent()) {
            throw new RecordFormatException("it " + problem.get());
        }
        return text;
    }
}
