package io.millrace.cli.decode;

import org.apache.kafka.common.record.internal.Record;

/** Decodes the key and value of a record. */
@FunctionalInterface
public interface RecordDecoder {
    /** Leaves keys and values as bytes. */
    RecordDecoder NONE = Decoded::raw;

    Decoded decode(Record record);
}
