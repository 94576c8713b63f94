package io.millrace.formats;

import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The parts of a record that a {@link RecordFilter} reads. Reading does not change the positions of the buffers. */
public record RecordFields(
        int partition,
        long offset,
        long timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        Iterable<Header> headers) {}
