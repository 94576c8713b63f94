package io.millrace.quorum.local;

import static io.millrace.quorum.local.EntryFormat.COMMAND_OFFSET;
import static io.millrace.quorum.local.EntryFormat.CRC_OFFSET;
import static io.millrace.quorum.local.EntryFormat.DURABLE_VERSION_OFFSET;
import static io.millrace.quorum.local.EntryFormat.LENGTH_OFFSET;
import static io.millrace.quorum.local.EntryFormat.VERSION_OFFSET;

import java.nio.ByteBuffer;

/** Encodes the entries of one write, as of {@link EntryFormat}. Not thread-safe. */
final class CommandBatch {
    private static final int INITIAL_CAPACITY = 4096;

    private final long durableVersion;
    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_CAPACITY);

    /** @param durableVersion image version that was durable before this write */
    CommandBatch(long durableVersion) {
        this.durableVersion = durableVersion;
    }

    void add(long version, ByteBuffer command) {
        int length = COMMAND_OFFSET - VERSION_OFFSET + command.remaining();
        ensureRemaining(VERSION_OFFSET + length);
        int start = buffer.position();
        buffer.putInt(start + LENGTH_OFFSET, length)
                .putLong(start + VERSION_OFFSET, version)
                .putLong(start + DURABLE_VERSION_OFFSET, durableVersion)
                .put(start + COMMAND_OFFSET, command, command.position(), command.remaining())
                .position(start + VERSION_OFFSET + length);
        buffer.putInt(start + CRC_OFFSET, FileHeader.crc(buffer, start + VERSION_OFFSET, length));
    }

    boolean isEmpty() {
        return buffer.position() == 0;
    }

    ByteBuffer toBytes() {
        return buffer.duplicate().flip();
    }

    private void ensureRemaining(int bytes) {
        if (buffer.remaining() < bytes) {
            int required = Math.addExact(buffer.position(), bytes);
            buffer = ByteBuffer.allocate(Math.max(required, 2 * buffer.capacity()))
                    .put(buffer.flip());
        }
    }
}
