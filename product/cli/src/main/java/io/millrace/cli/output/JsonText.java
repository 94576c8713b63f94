package io.millrace.cli.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes JSON in one line. */
public final class JsonText {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .addModule(new SimpleModule().addSerializer(Reader.class, new JsonSerializer<>() {
                @Override
                public void serialize(Reader text, JsonGenerator json, SerializerProvider provider) throws IOException {
                    json.writeString(text, -1);
                }
            }))
            .build();

    private JsonText() {}

    /** An object with its fields in the given order: name, value, name, value... */
    public static Map<String, @Nullable Object> object(@Nullable Object... namesAndValues) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return object;
    }

    /** Maps become objects, lists arrays, readers strings and bytes base64. */
    public static String of(@Nullable Object value) {
        var text = new StringWriter();
        write(text, json -> json.writePOJO(value));
        return text.toString();
    }

    /** For output that is too large to hold in memory. */
    public static void write(Writer out, IoConsumer<JsonGenerator> content) {
        try (JsonGenerator json = MAPPER.createGenerator(out)) {
            content.accept(json);
        } catch (IOException e) {
            throw new UncheckedIOException("writing JSON", e);
        }
    }
}
