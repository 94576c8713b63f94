package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.cli.output.JsonText;
import java.io.IOException;
import java.io.Writer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Formats records as JSON, one object per line. {@link JsonRecordParser} reads the same format. */
public final class JsonFormatter implements RecordFormatter {
    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) {
        JsonText.write(out, json -> {
            json.writeStartObject();
            json.writeStringField("topic", consumed.topic());
            json.writeNumberField("partition", consumed.partition());
            json.writeNumberField("offset", consumed.offset());
            json.writeNumberField("timestamp", consumed.timestamp());
            writeBytes(json, "key", consumed.key());
            writeBytes(json, "value", consumed.value());
            writeHeaders(json, consumed.headers());
            json.writeEndObject();
        });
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
