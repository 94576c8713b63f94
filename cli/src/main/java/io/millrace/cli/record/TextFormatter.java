package io.millrace.cli.record;

import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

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
    public String format(ConsumerRecord<byte[], byte[]> consumed) {
        var line = new StringBuilder();
        if (metadata) {
            line.append(consumed.partition())
                    .append(':')
                    .append(consumed.offset())
                    .append('\t');
            line.append(Instant.ofEpochMilli(consumed.timestamp())).append('\t');
        }
        if (headers) {
            line.append(headerText(consumed)).append('\t');
        }
        if (keys) {
            line.append(text(consumed.key())).append(keySeparator);
        }
        return line.append(text(consumed.value())).toString();
    }

    static String headerText(ConsumerRecord<byte[], byte[]> consumed) {
        return Stream.of(consumed.headers().toArray())
                .map(header -> header.key() + '=' + text(header.value()))
                .collect(Collectors.joining(","));
    }

    static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : ByteText.utf8(bytes).orElseGet(() -> "base64:" + ByteText.base64(bytes));
    }
}
