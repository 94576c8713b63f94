package io.millrace.monitoring.activity;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;

/**
 * Converts rows to flat JSON objects and back. Unknown fields are skipped and missing ones are empty or zero, so that
 * different versions can read each other's rows.
 */
public final class RowJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY))
            .build();

    private RowJson() {}

    /** Returns the components of a row by name, in their order. */
    public static Map<String, Object> fields(Record row) {
        return MAPPER.convertValue(row, new TypeReference<>() {});
    }

    public static String write(Record row) {
        try {
            return MAPPER.writeValueAsString(row);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + row.getClass().getSimpleName() + " as JSON", e);
        }
    }

    static <R extends Record> R read(Class<R> type, String text) throws IOException {
        return Optional.ofNullable(MAPPER.readValue(text, type))
                .orElseThrow(() -> new IOException("The row is not a JSON object"));
    }
}
