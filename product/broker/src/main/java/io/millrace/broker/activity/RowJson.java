package io.millrace.broker.activity;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Converts rows to flat JSON objects and back. Unknown fields are skipped and missing ones are empty or zero, so that
 * different versions can read each other's rows.
 *
 * <p>Only reading uses an ObjectMapper. Every broker writes rows, so the mapper's classes would be in its AOT cache and load at each start.
 */
public final class RowJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private RowJson() {}

    /** Loaded when the first row is read. */
    private static final class Reading {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY))
                .build();
    }

    /** Returns the components of a row by name, in their order. */
    public static Map<String, Object> fields(Record row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : COMPONENTS.computeIfAbsent(row.getClass(), Class::getRecordComponents)) {
            try {
                fields.put(component.getName(), component.getAccessor().invoke(row));
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(row.getClass() + " is not a public record", e);
            }
        }
        return fields;
    }

    public static String write(Record row) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            for (Map.Entry<String, Object> field : fields(row).entrySet()) {
                json.writePOJOField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write JSON to memory", e);
        }
        return text.toString();
    }

    static <R extends Record> R read(Class<R> type, String text) throws IOException {
        return Optional.ofNullable(Reading.MAPPER.readValue(text, type))
                .orElseThrow(() -> new IOException("The row is not a JSON object"));
    }
}
