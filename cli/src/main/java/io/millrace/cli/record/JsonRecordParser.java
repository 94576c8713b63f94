package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Parses lines with one JSON object each.
 *
 * <pre>
 * key, value              a string or null; other JSON values are sent as JSON text
 * keyBase64, valueBase64  the same as base64, for bytes that are not UTF-8
 * headers                 {"name": "text", ...} or [{"key": "name", "value": "text" or "valueBase64": ...}, ...]
 * timestamp               milliseconds since 1970, or "2026-01-31T12:00:00Z"
 * partition               a number
 * topic, offset           ignored, so that the output of {@code millrace consume --json} can be produced again
 * </pre>
 */
public final class JsonRecordParser implements RecordParser {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final RecordDefaults defaults;

    public JsonRecordParser(RecordDefaults defaults) {
        this.defaults = defaults;
    }

    /** Skips blank lines, which many files have at their end. */
    @Override
    public boolean isSkipped(byte[] line) {
        return new String(line, StandardCharsets.ISO_8859_1).isBlank();
    }

    @Override
    public ProducerRecord<byte[], byte[]> parse(byte[] line) {
        try (JsonParser json = FACTORY.createParser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new RecordFormatException("it is not a JSON object");
            }
            var fields = new Fields();
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String name = json.currentName();
                json.nextToken();
                fields.read(name, json);
            }
            if (json.nextToken() != null) {
                throw new RecordFormatException("it has text after the JSON object");
            }
            return fields.toRecord(defaults);
        } catch (JsonProcessingException e) {
            throw new RecordFormatException("it is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new UncheckedIOException("reading JSON from memory", e);
        }
    }

    /** The fields of one object. */
    private static final class Fields {
        private byte @Nullable [] key;
        private byte @Nullable [] value;
        private @Nullable Long timestampMs;
        private @Nullable Integer partition;
        private final List<Header> headers = new ArrayList<>();

        void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "key" -> key = bytes(json);
                case "keyBase64" -> key = base64(json);
                case "value" -> value = bytes(json);
                case "valueBase64" -> value = base64(json);
                case "headers" -> readHeaders(json, headers);
                case "timestamp" -> timestampMs = timestamp(json);
                case "partition" -> partition = json.currentToken() == JsonToken.VALUE_NULL ? null : integer(json);
                case "topic", "offset" -> json.skipChildren();
                default ->
                    throw new RecordFormatException("it has the unknown field '" + name
                            + "'. Use key, value, keyBase64, valueBase64, headers, timestamp or partition");
            }
        }

        ProducerRecord<byte[], byte[]> toRecord(RecordDefaults defaults) {
            List<Header> all = new ArrayList<>(defaults.headers());
            all.addAll(headers);
            return new ProducerRecord<>(
                    defaults.topic(),
                    partition == null ? defaults.partition() : partition,
                    timestampMs,
                    defaults.keyOr(key),
                    value,
                    all);
        }
    }

    private static byte @Nullable [] bytes(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_STRING -> json.getText().getBytes(StandardCharsets.UTF_8);
            default -> jsonText(json).getBytes(StandardCharsets.UTF_8);
        };
    }

    private static String jsonText(JsonParser json) throws IOException {
        var text = new StringWriter();
        try (JsonGenerator copy = FACTORY.createGenerator(text)) {
            copy.copyCurrentStructureExact(json);
        }
        return text.toString();
    }

    private static byte @Nullable [] base64(JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        try {
            return Base64.getDecoder().decode(json.getText());
        } catch (IllegalArgumentException e) {
            throw new RecordFormatException("'" + json.currentName() + "' is not base64: " + e.getMessage());
        }
    }

    private static int integer(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT) {
            throw new RecordFormatException("'" + json.currentName() + "' is not an integer");
        }
        return json.getIntValue();
    }

    private static @Nullable Long timestamp(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_NUMBER_INT -> json.getLongValue();
            case VALUE_STRING -> instant(json.getText()).toEpochMilli();
            default ->
                throw new RecordFormatException("'timestamp' must be milliseconds or a time like 2026-01-31T12:00:00Z");
        };
    }

    private static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new RecordFormatException("'timestamp' must be a time like 2026-01-31T12:00:00Z, not " + text);
        }
    }

    private static void readHeaders(JsonParser json, List<Header> headers) throws IOException {
        switch (json.currentToken()) {
            case VALUE_NULL -> {}
            case START_OBJECT -> {
                while (json.nextToken() != JsonToken.END_OBJECT) {
                    String name = json.currentName();
                    json.nextToken();
                    headers.add(new RecordHeader(name, bytes(json)));
                }
            }
            case START_ARRAY -> {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    headers.add(header(json));
                }
            }
            default -> throw new RecordFormatException("'headers' must be an object or an array");
        }
    }

    private static Header header(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new RecordFormatException("'headers' must contain objects with key and value");
        }
        String name = null;
        byte[] value = null;
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "key" -> name = json.getText();
                case "value" -> value = bytes(json);
                case "valueBase64" -> value = base64(json);
                default -> throw new RecordFormatException("a header has the unknown field '" + field + "'");
            }
        }
        if (name == null) {
            throw new RecordFormatException("a header has no 'key'");
        }
        return new RecordHeader(name, value);
    }
}
