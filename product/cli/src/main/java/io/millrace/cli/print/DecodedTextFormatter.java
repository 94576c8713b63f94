package io.millrace.cli.print;

import io.millrace.cli.registry.CommandDecoding;
import io.millrace.formats.registry.RecordPart;
import java.io.IOException;
import java.io.Writer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Gives another formatter the text of the decoded key and value. Their sizes stay those of the bytes. */
public record DecodedTextFormatter(RecordFormatter formatter, CommandDecoding decoding) implements RecordFormatter {
    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) throws IOException {
        formatter.write(
                new ConsumerRecord<>(
                        consumed.topic(),
                        consumed.partition(),
                        consumed.offset(),
                        consumed.timestamp(),
                        consumed.timestampType(),
                        consumed.serializedKeySize(),
                        consumed.serializedValueSize(),
                        decoding.text(RecordPart.KEY, consumed),
                        decoding.text(RecordPart.VALUE, consumed),
                        consumed.headers(),
                        consumed.leaderEpoch()),
                out);
    }
}
