package io.millrace.cli.print;

import io.millrace.cli.output.JsonText;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.RecordText;
import io.millrace.formats.registry.RecordPart;
import java.io.Writer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Formats records as JSON, one object per line. {@code produce --format json} reads the same format. */
public final class JsonFormatter implements RecordFormatter {
    private final @Nullable CommandDecoding decoding;

    public JsonFormatter() {
        this(null);
    }

    /** @param decoding makes JSON values of the parts that it decodes; null for none */
    public JsonFormatter(@Nullable CommandDecoding decoding) {
        this.decoding = decoding;
    }

    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) {
        write(consumed, null, out);
    }

    @Override
    public void writeUncommitted(ConsumerRecord<byte[], byte[]> consumed, String state, Writer out) {
        write(consumed, state, out);
    }

    private void write(ConsumerRecord<byte[], byte[]> consumed, @Nullable String transaction, Writer out) {
        // A failure must not leave half a line.
        DecodedBytes key = decoding == null ? null : decoding.decode(RecordPart.KEY, consumed);
        DecodedBytes value = decoding == null ? null : decoding.decode(RecordPart.VALUE, consumed);
        JsonText.write(out, json -> {
            json.writeStartObject();
            RecordText.writeFields(json, consumed.topic(), CommandDecoding.fields(consumed), key, value);
            if (transaction != null) {
                json.writeStringField("transaction", transaction);
            }
            json.writeEndObject();
        });
    }
}
