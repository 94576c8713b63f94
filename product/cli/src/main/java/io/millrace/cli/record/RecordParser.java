package io.millrace.cli.record;

import io.millrace.cli.input.RecordFormatException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Parses a line, or another item of the input, into a record. */
@FunctionalInterface
public interface RecordParser {
    /** @throws RecordFormatException if the line is invalid */
    ProducerRecord<byte[], byte[]> parse(byte[] line);

    /** Whether the line has no record, and is not an error. */
    default boolean isSkipped(byte[] line) {
        return false;
    }

    static boolean isBlank(byte[] line) {
        return IntStream.range(0, line.length).allMatch(at -> Character.isWhitespace(line[at]));
    }

    /** Returns true if the latest parsed item was read from a topic, by {@code consume --json} or the console. */
    default boolean wasCopy() {
        return false;
    }
}
