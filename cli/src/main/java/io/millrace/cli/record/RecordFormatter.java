package io.millrace.cli.record;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Formats a record as one line. */
@FunctionalInterface
public interface RecordFormatter {
    /** Returns the line without a newline. */
    String format(ConsumerRecord<byte[], byte[]> consumed);
}
