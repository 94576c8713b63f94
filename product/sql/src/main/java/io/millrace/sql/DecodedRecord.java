package io.millrace.sql;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A record that {@link RecordTypes} has decoded. A query takes its row as it is, and infers no types from it. */
public final class DecodedRecord extends ConsumerRecord<byte[], byte[]> {
    private final TopicRow row;

    DecodedRecord(ConsumerRecord<byte[], byte[]> entry, TopicRow row) {
        super(
                entry.topic(),
                entry.partition(),
                entry.offset(),
                entry.timestamp(),
                entry.timestampType(),
                entry.serializedKeySize(),
                entry.serializedValueSize(),
                entry.key(),
                entry.value(),
                entry.headers(),
                entry.leaderEpoch());
        this.row = row;
    }

    TopicRow row() {
        return row;
    }

    /** Returns the record in the form that a query decodes itself. */
    public static ConsumerRecord<byte[], byte[]> original(ConsumerRecord<byte[], byte[]> entry) {
        return entry instanceof DecodedRecord decoded ? decoded.row.record() : entry;
    }
}
