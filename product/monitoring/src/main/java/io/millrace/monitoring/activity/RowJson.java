package io.millrace.monitoring.activity;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Converts rows to flat JSON objects and back. Unknown fields are skipped and missing ones are empty or zero, so that
 * different versions can read each other's rows.
 */
public final class RowJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private RowJson() {}

    private static RecordComponent[] components(Class<?> type) {
        return COMPONENTS.computeIfAbsent(type, Class::getRecordComponents);
    }

    /** Returns the components of a row by name, in their order. */
    public static Map<String, Object> fields(Record row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : components(row.getClass())) {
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
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("The row is not a JSON object");
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                json.nextToken();
                fields.put(json.currentName(), json.getText());
                json.skipChildren();
            }
            RecordComponent[] components = components(type);
            return type.getConstructor(
                            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(Stream.of(components)
                            .map(component -> value(component, fields))
                            .toArray());
        } catch (ReflectiveOperationException | NumberFormatException e) {
            throw new IOException("The row is not a valid " + type.getSimpleName(), e);
        }
    }

    private static Object value(RecordComponent component, Map<String, String> fields) {
        String name = component.getName();
        return switch (component.getType().getName()) {
            case "int" -> Integer.valueOf(fields.getOrDefault(name, "0"));
            case "long" -> Long.valueOf(fields.getOrDefault(name, "0"));
            case "double" -> Double.valueOf(fields.getOrDefault(name, "0"));
            case "boolean" -> Boolean.valueOf(fields.get(name));
            default -> fields.getOrDefault(name, "");
        };
    }
}
