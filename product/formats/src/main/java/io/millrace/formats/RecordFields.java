package io.millrace.formats;

import io.millrace.formats.registry.RecordPart;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** The parts of a record that a {@link RecordFilter} reads. Reading does not change the positions of the buffers. */
public record RecordFields(
        int partition,
        long offset,
        long timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        Iterable<Header> headers) {
    public static RecordFields of(int partition, Record entry) {
        return new RecordFields(
                partition,
                entry.offset(),
                entry.timestamp(),
                entry.key(),
                entry.value(),
                Arrays.asList(entry.headers()));
    }

    public @Nullable ByteBuffer part(RecordPart part) {
        return part == RecordPart.KEY ? key : value;
    }
}
