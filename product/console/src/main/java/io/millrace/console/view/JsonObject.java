package io.millrace.console.view;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import io.millrace.api.report.ActivityReport;
import io.millrace.formats.JsonContent;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.protocol.operation.RecordJson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A JSON object that is being built. Its values are anything that Jackson can write. */
public final class JsonObject {
    private static final int ROWS_MAX = 500;
    private static final JsonMapper MAPPER = JsonMapper.builder(new BoundedJsonFactory())
            .addModule(new SimpleModule()
                    .addSerializer(Uuid.class, ToStringSerializer.instance)
                    .addSerializer(TopicPartition.class, ToStringSerializer.instance)
                    .addSerializer(byte[].class, new ToStringSerializerBase(byte[].class) {
                        @Override
                        public String valueToString(Object bytes) {
                            return "0x" + HexFormat.of().formatHex((byte[]) bytes);
                        }
                    }))
            .build();

    @JsonValue
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    public JsonObject put(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    public JsonObject put(Basis basis) {
        return put(Basis.FIELD, basis.token());
    }

    /** The answer to a preview: the text that a person has to confirm, or null if the change needs no question. */
    public static JsonObject question(@Nullable String text) {
        return new JsonObject().put("question", text);
    }

    /** The first rows of a report that match the search of a request. */
    public static JsonObject of(ActivityReport<?> report, ConsoleRequest request) {
        List<Map<String, Object>> rows = report.rows().stream()
                .map(RecordJson::fields)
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
        try {
            return MAPPER.writeValueAsString(this);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write JSON", e);
        }
    }

    /** Writes the text as UTF-8, without a copy of it. */
    public void writeTo(OutputStream out) throws IOException {
        MAPPER.writeValue(new OutputStreamWriter(out, StandardCharsets.UTF_8), this);
    }

    /** Writes values as this class does. */
    public static ObjectWriter writer() {
        return MAPPER.writer();
    }

    /**
     * Parses the body of a request.
     *
     * @throws ConsoleException if the text is not a JSON object
     */
    public static Map<String, @Nullable Object> parse(String text) throws ConsoleException {
        if (!(JsonContent.readExact(Utils.utf8(text)).orElse(null) instanceof Map<?, ?> read)) {
            throw new ConsoleException("The body of the request is not one JSON object");
        }
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        read.forEach((name, value) -> object.put(name.toString(), value));
        return object;
    }
}
