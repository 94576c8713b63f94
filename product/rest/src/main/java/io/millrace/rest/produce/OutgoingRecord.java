package io.millrace.rest.produce;

import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A record of a request, and its position once it is stored. For one thread at a time. */
public final class OutgoingRecord {
    /** Leaves the partition to the key. */
    public static final int ANY_PARTITION = -1;

    final SimpleRecord content;

    /** Its size at the start of a batch. */
    final int bytes;

    int partition;
    long offset = -1;
    long timestampMs;

    public OutgoingRecord(
            int partition, long timestampMs, byte @Nullable [] key, @Nullable ByteBuffer value, Header... headers) {
        this.partition = partition;
        this.timestampMs = timestampMs;
        this.content = new SimpleRecord(timestampMs, Utils.wrapNullable(key), value, headers);
        this.bytes = DefaultRecord.sizeInBytes(0, 0, content.key(), value, headers);
    }

    public int bytes() {
        return bytes;
    }

    public int partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }

    public long timestampMs() {
        return timestampMs;
    }
}
