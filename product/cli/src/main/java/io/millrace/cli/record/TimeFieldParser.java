package io.millrace.cli.record;

import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.TimeValues;
import java.time.DateTimeException;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Gives each record of another parser the time in one of its fields.
 *
 * @param text finds the text of that field in a value; empty if it has no content
 */
record TimeFieldParser(RecordParser items, String field, Function<byte[], String> text, TimeValues times)
        implements RecordParser {
    /** A tombstone has no fields, and gets the present time. */
    @Override
    public ProducerRecord<byte[], byte[]> parse(byte[] line) {
        ProducerRecord<byte[], byte[]> plain = items.parse(line);
        return plain.value() == null
                ? plain
                : new ProducerRecord<>(
                        plain.topic(),
                        plain.partition(),
                        timestampMs(text.apply(plain.value())),
                        plain.key(),
                        plain.value(),
                        plain.headers());
    }

    @Override
    public boolean isSkipped(byte[] line) {
        return items.isSkipped(line) || RecordParser.isBlank(line);
    }

    /** Numbers are read as text, so that a small one, such as a year or a day of a spreadsheet, does not pass for ms. */
    private long timestampMs(String time) {
        String subject = "its time '" + field + "'";
        if (time.isBlank()) {
            throw new RecordFormatException(subject + " is empty. Fill it in");
        }
        try {
            long ms = times.timestamp(TextNode.valueOf(time), InputNotation.Unit.millis, false)
                    .toEpochMilli();
            if (ms < 0) {
                throw new RecordFormatException(
                        subject + " is " + time + ", but a record cannot have a time before 1970");
            }
            return ms;
        } catch (AmbiguousValueException e) {
            throw new RecordFormatException("in " + subject + ", " + e.getMessage());
        } catch (DateTimeException | ArithmeticException _) {
            throw new RecordFormatException(
                    subject + " must be like 2026-01-31T12:00:00Z, not '" + SchemaJson.excerpt(time) + "'");
        }
    }
}
