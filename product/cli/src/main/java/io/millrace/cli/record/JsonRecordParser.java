package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.cli.input.JsonItems;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.registry.RecordEncoding;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.formats.ByteText;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.ExactNumbers;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.TimeValues;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON objects, each of which describes one record.
 *
 * <pre>
 * key, value              a string or null; other JSON values are sent as JSON text
 * keyBase64, valueBase64  the same as base64, for bytes that are not UTF-8
 * headers                 {"name": "text", ...} or [{"key": "name", "value": "text" or "valueBase64": ...}, ...]
 * timestamp               milliseconds since 1970, or "2026-01-31T12:00:00Z"
 * partition               a number
 * topic, offset           an offset marks a copy, such as the output of {@code millrace consume --json}. Its key decides its partition
 * keyError, valueError    mark bytes that were not decoded. They are rejected if a schema would encode them
 * valueWarning            the same for keys. It marks a value that may differ from its original, and is rejected
 * valueSchemaId, ...Guid  the same for keys. They mark a decoded value, which needs a schema and is always taken as JSON
 * valueMessage            the same for keys. The Protobuf message, if it is not the first of its schema
 * keyDecodedFrom          marks a key whose text differs from its original bytes. It is rejected unless a schema encodes it
 * </pre>
 *
 * A line with an offset may be from a download of the console. Its keys and values are then {@link DownloadedBytes}.
 */
public final class JsonRecordParser implements RecordParser {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE) // the length of lines is limited
                    .build())
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private static final long NO_TIMESTAMP = ConsumerRecord.NO_TIMESTAMP;

    private final RecordDefaults defaults;
    private final RecordEncoding encoding;
    private boolean wasCopy;

    public JsonRecordParser(RecordDefaults defaults) {
        this(defaults, new RecordEncoding(null, null, new InputNotation()));
    }

    JsonRecordParser(RecordDefaults defaults, RecordEncoding encoding) {
        this.defaults = defaults;
        this.encoding = encoding;
    }

    /** Skips blank lines, which many files have at their end. */
    @Override
    public boolean isSkipped(byte[] line) {
        return RecordParser.isBlank(line);
    }

    @Override
    public ProducerRecord<byte[], byte[]> parse(byte[] line) {
        try (JsonParser json = FACTORY.createParser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new RecordFormatException("it is not a JSON object");
            }
            var fields = new Fields(encoding);
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String name = json.currentName();
                json.nextToken();
                fields.read(name, json);
            }
            if (json.nextToken() != null) {
                throw new RecordFormatException("it has text after the JSON object");
            }
            wasCopy = fields.hasOffset;
            RecordEncoding chosen = encoding;
            for (Map.Entry<RecordPart, String> message : fields.messages.entrySet()) {
                chosen = chosen.forMessage(message.getKey(), message.getValue());
            }
            return chosen.encode(fields.toRecord(defaults));
        } catch (SchemaMismatchException e) {
            throw new RecordFormatException(String.valueOf(e.getMessage()));
        } catch (JsonProcessingException | CharConversionException e) {
            throw RecordFormatException.invalidJson(e);
        } catch (IOException e) {
            throw new UncheckedIOException("reading JSON from memory", e);
        }
    }

    @Override
    public boolean wasCopy() {
        return wasCopy;
    }

    /** A key or value. The meaning of an object depends on the rest of the line. */
    private static final class Content {
        static final Content NULL = new Content(null, JsonToken.VALUE_NULL);

        private final byte @Nullable [] bytes;
        private final JsonToken token;

        Content(byte @Nullable [] bytes, JsonToken token) {
            this.bytes = bytes;
            this.token = token;
        }

        byte @Nullable [] resolve(boolean mayBeDownload, String name) throws IOException {
            return bytes != null && token == JsonToken.START_OBJECT && mayBeDownload
                    ? DownloadedBytes.read(FACTORY, bytes, name)
                    : bytes;
        }

        /** The JSON text, also of a string and of null. */
        byte[] json() {
            if (bytes != null && token != JsonToken.VALUE_STRING) {
                return bytes;
            }
            return JsonText.of(bytes == null ? null : new String(bytes, StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8);
        }
    }

    private record HeaderField(String name, Content value) {}

    /** The fields of one object. */
    private static final class Fields {
        private Content key = Content.NULL;
        private Content value = Content.NULL;
        private @Nullable JsonNode timestamp;
        private @Nullable Integer partition;
        private boolean hasOffset;
        private final Map<RecordPart, String> messages = new LinkedHashMap<>();
        private final Set<RecordPart> decoded = EnumSet.noneOf(RecordPart.class);
        private final List<HeaderField> headers = new ArrayList<>();
        private final RecordEncoding encoding;

        Fields(RecordEncoding encoding) {
            this.encoding = encoding;
        }

        void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "key" -> key = content(json, encoding.encodes(RecordPart.KEY));
                case "keyBase64" -> key = base64(json);
                case "value" -> value = content(json, encoding.encodes(RecordPart.VALUE));
                case "valueBase64" -> value = base64(json);
                case "headers" -> readHeaders(json, headers);
                case "timestamp" -> timestamp = timestamp(json);
                case "keyMessage" -> messages.put(RecordPart.KEY, messageName(json));
                case "valueMessage" -> messages.put(RecordPart.VALUE, messageName(json));
                case "partition" -> partition = json.currentToken() == JsonToken.VALUE_NULL ? null : partition(json);
                case "topic", "offset" -> {
                    hasOffset |= name.equals("offset");
                    json.skipChildren();
                }
                case "keyError", "valueError" -> {
                    RecordPart part = name.startsWith("key") ? RecordPart.KEY : RecordPart.VALUE;
                    if (encoding.encodes(part)) {
                        throw new RecordFormatException(
                                "its " + part.label()
                                        + " was not decoded, so a schema cannot encode it. Copy the record with 'millrace replay TOPIC --into TOPIC'");
                    }
                    json.skipChildren();
                }
                case "keyWarning", "valueWarning" ->
                    throw new RecordFormatException("it may differ from its original. "
                            + RegistryFailures.sentence(json.getText())
                            + " Copy the record with 'millrace replay TOPIC --into TOPIC', or remove '" + name
                            + "' to store it as shown");
                case "keySchemaId", "keySchemaGuid", "valueSchemaId", "valueSchemaGuid" -> {
                    decoded.add(name.startsWith("key") ? RecordPart.KEY : RecordPart.VALUE);
                    json.skipChildren();
                }
                case "keyDecodedFrom" -> {
                    if (!encoding.encodes(RecordPart.KEY)) {
                        throw new RecordFormatException("its key was decoded from " + json.getText()
                                + " and would be stored with other bytes. Consume with --value-decoder auto instead of"
                                + " --decode and --key-decoder, or remove 'keyDecodedFrom' to store the key as shown");
                    }
                    json.skipChildren();
                }
                case "transaction" ->
                    throw new RecordFormatException(
                            "its transaction is " + json.getText()
                                    + ", and the copy would count as committed. Consume without --aborted, or remove 'transaction'");
                case "headersCut" ->
                    throw new RecordFormatException(
                            "the download has only some of its headers. " + DownloadedBytes.COPY_INSTEAD);
                default ->
                    throw new RecordFormatException("it has the unknown field '" + name
                            + "'. Use key, value, keyBase64, valueBase64, headers, timestamp or partition. If the whole"
                            + " object is the value, use --format array, or --format text for one object per line");
            }
        }

        ProducerRecord<byte[], byte[]> toRecord(RecordDefaults defaults) throws IOException {
            List<Header> all = new ArrayList<>(defaults.headers());
            for (HeaderField header : headers) {
                if (hasOffset && header.name().indexOf(ByteText.REPLACEMENT_CHARACTER) >= 0) {
                    throw new RecordFormatException("the name of a header has U+FFFD, which stands for bytes of the"
                            + " original that are not UTF-8. Correct the name, or remove 'offset' to send it as it is");
                }
                all.add(new RecordHeader(
                        header.name(), header.value().resolve(hasOffset, "the header '" + header.name() + "'")));
            }
            return new ProducerRecord<>(
                    defaults.topic(),
                    partition == null ? defaults.partition() : partition,
                    timestamp == null
                            ? null
                            : timestampMs(
                                    timestamp, hasOffset, encoding.notation().times()),
                    defaults.keyOr(bytes(RecordPart.KEY, key)),
                    bytes(RecordPart.VALUE, value),
                    all);
        }

        private byte @Nullable [] bytes(RecordPart part, Content content) throws IOException {
            if (!decoded.contains(part)) {
                return content.resolve(hasOffset, "the " + part.label());
            }
            if (!encoding.encodes(part)) {
                throw new RecordFormatException("its " + part.label() + " was decoded with a schema. Encode it with "
                        + (part == RecordPart.KEY ? "--key-schema" : "--schema")
                        + " SUBJECT, or consume it without --decode");
            }
            return content.json();
        }
    }

    private static Content content(JsonParser json, boolean hasSchema) throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            return Content.NULL;
        }
        String text = token == JsonToken.VALUE_STRING ? JsonItems.storable(json.getText()) : jsonText(json, hasSchema);
        return new Content(text.getBytes(StandardCharsets.UTF_8), token);
    }

    private static String jsonText(JsonParser json, boolean hasSchema) throws IOException {
        var text = new StringWriter();
        try (JsonGenerator copy = FACTORY.createGenerator(text)) {
            if (!ExactNumbers.copy(json, copy) && !hasSchema) {
                throw new RecordFormatException(
                        "it is not valid JSON: NaN and Infinity need an Avro or Protobuf schema");
            }
        }
        return text.toString();
    }

    private static Content base64(JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return Content.NULL;
        }
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw new RecordFormatException("'" + json.currentName() + "' is not base64 in quotes");
        }
        try {
            return new Content(Base64.getDecoder().decode(json.getText()), JsonToken.VALUE_EMBEDDED_OBJECT);
        } catch (IllegalArgumentException e) {
            throw new RecordFormatException("'" + json.currentName() + "' is not base64: " + e.getMessage());
        }
    }

    private static int partition(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT || json.getIntValue() < 0) {
            throw new RecordFormatException(
                    "'partition' must be an integer from 0 on, without quotes. It is " + json.getText());
        }
        return json.getIntValue();
    }

    private static String messageName(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw new RecordFormatException("'" + json.currentName() + "' must be the name of a Protobuf message");
        }
        return json.getText();
    }

    /** Consumers get the timestamp -1 for a record that has none. */
    private static @Nullable JsonNode timestamp(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_NUMBER_INT ->
                json.getLongValue() == NO_TIMESTAMP ? null : JsonNodeFactory.instance.numberNode(json.getLongValue());
            case VALUE_STRING -> JsonNodeFactory.instance.textNode(json.getText());
            default ->
                throw new RecordFormatException("'timestamp' must be milliseconds or a time like 2026-01-31T12:00:00Z");
        };
    }

    /** @param wasConsumed whether the record is from a topic, so that a number is certainly milliseconds */
    private static long timestampMs(JsonNode time, boolean wasConsumed, TimeValues times) {
        try {
            long timestampMs = wasConsumed && time.isNumber()
                    ? time.longValue()
                    : times.timestamp(time, InputNotation.Unit.millis, false).toEpochMilli();
            if (timestampMs < 0) {
                throw new RecordFormatException("'timestamp' must not be before 1970, but it is " + time.asText());
            }
            return timestampMs;
        } catch (AmbiguousValueException e) {
            throw new RecordFormatException("its 'timestamp' " + e.getMessage());
        } catch (DateTimeException | ArithmeticException _) {
            throw new RecordFormatException(
                    "'timestamp' must be a time like 2026-01-31T12:00:00Z, not " + time.asText());
        }
    }

    private static void readHeaders(JsonParser json, List<HeaderField> headers) throws IOException {
        switch (json.currentToken()) {
            case VALUE_NULL -> {}
            case START_OBJECT -> {
                while (json.nextToken() != JsonToken.END_OBJECT) {
                    String name = json.currentName();
                    json.nextToken();
                    headers.add(new HeaderField(name, content(json, false)));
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

    private static HeaderField header(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new RecordFormatException("'headers' must contain objects with key and value");
        }
        String name = null;
        Content value = Content.NULL;
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "key" -> name = JsonItems.storable(json.getText());
                case "value" -> value = content(json, false);
                case "valueBase64" -> value = base64(json);
                default -> throw new RecordFormatException("a header has the unknown field '" + field + "'");
            }
        }
        if (name == null) {
            throw new RecordFormatException("a header has no 'key'");
        }
        return new HeaderField(name, value);
    }
}
