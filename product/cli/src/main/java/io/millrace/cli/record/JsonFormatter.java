package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaId;
import java.io.IOException;
import java.io.Writer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Formats records as JSON, one object per line. {@link JsonRecordParser} reads the same format. */
public final class JsonFormatter implements RecordFormatter {
    private final @Nullable CommandDecoding decoding;

    public JsonFormatter() {
        this(null);
    }

    /** @param decoding makes JSON values of the parts that it decodes; null for none */
    JsonFormatter(@Nullable CommandDecoding decoding) {
        this.decoding = decoding;
    }

    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) {
        // A failure must not leave half a line.
        DecodedBytes key = decoding == null ? null : decoding.decode(RecordPart.KEY, consumed);
        DecodedBytes value = decoding == null ? null : decoding.decode(RecordPart.VALUE, consumed);
        JsonText.write(out, json -> {
            json.writeStartObject();
            json.writeStringField("topic", consumed.topic());
            json.writeNumberField("partition", consumed.partition());
            json.writeNumberField("offset", consumed.offset());
            json.writeNumberField("timestamp", consumed.timestamp());
            writePart(json, "key", consumed.key(), key);
            writePart(json, "value", consumed.value(), value);
            writeHeaders(json, consumed.headers());
            json.writeEndObject();
        });
    }

    private static void writePart(
            JsonGenerator json, String name, byte @Nullable [] bytes, @Nullable DecodedBytes decoded)
            throws IOException {
        if (bytes == null || decoded == null) {
            writeBytes(json, name, bytes);
        } else if (decoded.format().equals(DecodedBytes.BINARY)) {
            json.writeBinaryField(name + "Base64", bytes);
            if (decoded.problem() != null) {
                json.writeStringField(name + "Error", decoded.problem());
            }
        } else {
            json.writeFieldName(name);
            CommandDecoding.writeContent(decoded, bytes, json);
            switch (decoded.schemaId()) {
                case SchemaId.Numeric numeric -> json.writeNumberField(name + "SchemaId", numeric.id());
                case SchemaId.Guid guid -> json.writeStringField(name + "SchemaGuid", guid.toString());
                case null -> {}
            }
            if (decoded.message() != null) {
                json.writeStringField(name + "Message", decoded.message());
            }
        }
    }

    private static void writeHeaders(JsonGenerator json, Iterable<Header> headers) throws IOException {
        json.writeArrayFieldStart("headers");
        for (Header header : headers) {
            json.writeStartObject();
            json.writeStringField("key", header.key());
            writeBytes(json, "value", header.value());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeBytes(JsonGenerator json, String name, byte @Nullable [] bytes) throws IOException {
        if (bytes == null) {
            json.writeNullField(name);
        } else if (ByteText.isUtf8(bytes)) {
            json.writeFieldName(name);
            json.writeString(ByteText.reader(bytes), -1);
        } else {
            json.writeBinaryField(name + "Base64", bytes);
        }
    }
}
