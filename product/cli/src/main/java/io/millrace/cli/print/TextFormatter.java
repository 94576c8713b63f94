package io.millrace.cli.print;

import io.millrace.formats.ByteText;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/**
 * Formats records as text: the value, and before it the requested parts, separated by tabs. Bytes that are not UTF-8 are shown as
 * {@code base64:...}, and null as {@code null}.
 *
 * <pre>
 * partition:offset  timestamp  header=value,...  key  value
 * </pre>
 */
public record TextFormatter(boolean metadata, boolean headers, boolean keys, String keySeparator)
        implements RecordFormatter {
    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) throws IOException {
        if (metadata) {
            out.write(consumed.partition() + ":" + consumed.offset() + '\t' + Instant.ofEpochMilli(consumed.timestamp())
                    + '\t');
        }
        if (headers) {
            writeHeaders(consumed, out);
            out.write('\t');
        }
        if (keys) {
            ByteText.write(consumed.key(), out);
            out.write(keySeparator);
        }
        ByteText.write(consumed.value(), out);
    }

    static void writeHeaders(ConsumerRecord<byte[], byte[]> consumed, Writer out) throws IOException {
        String separator = "";
        for (Header header : consumed.headers()) {
            out.write(separator + header.key() + '=');
            ByteText.write(header.value(), out);
            separator = ",";
        }
    }
}
