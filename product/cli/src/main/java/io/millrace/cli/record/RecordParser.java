package io.millrace.cli.record;

import org.apache.kafka.clients.producer.ProducerRecord;

/** Parses a line into a record. */
@FunctionalInterface
public interface RecordParser {
    /** @throws RecordFormatException if the line is invalid */
    ProducerRecord<byte[], byte[]> parse(byte[] line);

    /** Whether the line has no record, and is not an error. */
    default boolean isSkipped(byte[] line) {
        return false;
    }
}
