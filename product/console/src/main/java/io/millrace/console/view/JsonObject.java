package io.millrace.console.view;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.formats.JsonContent;
import io.millrace.monitoring.activity.ActivityReport;
import io.millrace.monitoring.activity.RowJson;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A JSON object that is being built. Writes maps, lists, text, numbers and booleans. */
public final class JsonObject {
    private static final int ROWS_MAX = 500;
    private static final JsonFactory FACTORY = new JsonFactory();

    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    public JsonObject put(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /** The first rows of a report that match the search of a request. */
    public static JsonObject of(ActivityReport<?> report, ConsoleRequest request) {
        List<Map<String, Object>> rows = report.rows().stream()
                .map(RowJson::fields)
                .filter(row ->
                        row.values().stream().anyMatch(value -> value instanceof String text && request.finds(text)))
                .toList();
        return of(rows).put("missingBrokers", report.missingBrokers());
    }

    /** The first rows of a list, and the number of all. */
    public static JsonObject of(List<?> rows) {
        return new JsonObject().put("total", rows.size()).put("rows", rows.subList(0, Math.min(ROWS_MAX, rows.size())));
    }

    @Override
    public String toString() {
        return text(this);
    }

    public static String text(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            write(json, value);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write JSON", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> json.writeNull();
            case JsonObject object -> write(json, object.fields);
            case Map<?, ?> map -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    json.writeFieldName(String.valueOf(field.getKey()));
                    write(json, field.getValue());
                }
                json.writeEndObject();
            }
            case Iterable<?> list -> {
                json.writeStartArray();
                for (Object element : list) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case byte[] bytes -> json.writeString("0x" + HexFormat.of().formatHex(bytes));
            case Double number -> json.writeNumber(number);
            case Number number -> json.writeNumber(number.toString());
            case Boolean flag -> json.writeBoolean(flag);
            default -> json.writeString(value.toString());
        }
    }

    /**
     * Parses the body of a request.
     *
     * @throws ConsoleException if the text is not a JSON object
     */
    public static Map<String, @Nullable Object> parse(String text) throws ConsoleException {
        if (!(JsonContent.read(Utils.utf8(text)).orElse(null) instanceof Map<?, ?> read)) {
            throw new ConsoleException("The body of the request is not one JSON object");
        }
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        read.forEach((name, value) -> object.put(name.toString(), value));
        return object;
    }
}
