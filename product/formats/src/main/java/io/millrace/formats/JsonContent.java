package io.millrace.formats;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.formats.schema.ExactNumbers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a JSON object or array into maps and lists. */
public final class JsonContent {
    static final int DEPTH_MAX = 64;
    private static final ObjectReader READER = JsonMapper.builder(new BoundedJsonFactory(new JsonFactoryBuilder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .build())))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .readerFor(Object.class);

    private static final ObjectReader FIELD_READER = READER.without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private JsonContent() {}

    /** Empty if the bytes are not exactly one object or array. */
    public static Optional<Object> read(byte[] bytes) {
        if (!endsWithBracket(bytes)) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(READER.readValue(bytes));
        } catch (IOException otherFormat) {
            return Optional.empty();
        }
    }

    /** Whether {@link #read} would find a value. It builds no tree. */
    static boolean isObjectOrArray(byte[] bytes) {
        if (!endsWithBracket(bytes)) {
            return false;
        }
        try (JsonParser json = READER.createParser(bytes)) {
            skipValue(json);
            return json.nextToken() == null;
        } catch (IOException otherFormat) {
            return false;
        }
    }

    /** As {@link #read}, but leaves out the fields that are not named. They are still checked, so the same bytes count as JSON. */
    static Optional<Object> readFields(byte[] bytes, NamedFields fields) {
        if (!endsWithBracket(bytes)) {
            return Optional.empty();
        }
        try (JsonParser json = new ExactNumbers(READER.createParser(bytes))) {
            Object content = nextValue(json, fields);
            return json.nextToken() == null ? Optional.ofNullable(content) : Optional.empty();
        } catch (IOException | NumberFormatException otherFormat) {
            return Optional.empty();
        }
    }

    private static @Nullable Object nextValue(JsonParser json, NamedFields fields) throws IOException {
        JsonToken first = json.nextToken();
        if (first == JsonToken.VALUE_STRING) {
            return json.getText();
        }
        if (first == JsonToken.VALUE_NUMBER_INT) {
            return json.getNumberValue();
        }
        return first == JsonToken.START_OBJECT && !fields.isWhole()
                ? restOfObject(json, fields)
                : FIELD_READER.readValue(json);
    }

    private static Object restOfObject(JsonParser json, NamedFields fields) throws IOException {
        Map<String, @Nullable Object> object = new HashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            NamedFields field = fields.field(name);
            if (field == null) {
                skipValue(json);
            } else {
                object.put(name, nextValue(json, field));
            }
        }
        return object;
    }

    private static void skipValue(JsonParser json) throws IOException {
        int depth = 0;
        do {
            JsonToken token = json.nextToken();
            json.finishToken(); // Jackson checks the UTF-8 of a string fully only if it decodes it
            if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
            }
        } while (depth > 0);
    }

    /** As {@link #read}, but for any JSON value, and fractions keep all their digits. */
    public static Optional<Object> readExact(byte[] bytes) {
        try (JsonParser json = new ExactNumbers(READER.createParser(bytes))) {
            return Optional.ofNullable(READER.readValue(json));
        } catch (IOException | NumberFormatException otherFormat) {
            return Optional.empty();
        }
    }

    /** @throws IOException if the bytes are not exactly one JSON value */
    static @Nullable Object readAny(byte[] bytes) throws IOException {
        return READER.readValue(bytes);
    }

    /** Saves a search the cost of one exception for each record of another format. */
    private static boolean endsWithBracket(byte[] bytes) {
        int last = bytes.length - 1;
        while (last > 0 && Character.isWhitespace(bytes[last])) {
            last--;
        }
        return last > 0 && (bytes[last] == '}' || bytes[last] == ']');
    }
}
