package io.millrace.benchmarks;

import io.millrace.storage.LogSlice;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.BaseRecords;

/** Writes a response to a buffer, except for the log slices, which it releases as if they had been sent. */
final class SliceReleasingWriter extends ByteBufferAccessor {
    SliceReleasingWriter(ByteBuffer buffer) {
        super(buffer);
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records instanceof LogSlice slice && slice.sizeInBytes() > 0) {
            slice.release();
        } else {
            throw new IllegalStateException("The fetch response has no records");
        }
    }
}
