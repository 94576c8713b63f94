package io.millrace.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.schema.ExactNumbers;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a JSON object or array into maps and lists. */
public final class JsonContent {
    static final int DEPTH_MAX = 64;
    private static final ObjectReader READER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .readerFor(Object.class);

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
