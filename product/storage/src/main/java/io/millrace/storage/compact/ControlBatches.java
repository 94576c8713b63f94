package io.millrace.storage.compact;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** Reads control batches. They have one record, whose key tells the type. */
final class ControlBatches {
    private ControlBatches() {}

    static ControlRecordType type(ByteBuffer batch) {
        Record record = MemoryRecords.readableRecords(batch.duplicate())
                .batches()
                .iterator()
                .next()
                .iterator()
                .next();
        return ControlRecordType.parse(record.key());
    }
}
