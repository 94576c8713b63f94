package io.millrace.remote.log;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads single blocks of remote segments into memory. */
public final class Blocks {
    private Blocks() {}

    /** @throws DamagedObjectException if the block does not match its checksum */
    public static ByteBuffer download(ObjectStore store, String key, SegmentIndex.Block block) throws IOException {
        try (InputStream in = store.get(key, block.position(), block.sizeInBytes())) {
            byte[] bytes = in.readNBytes(block.sizeInBytes());
            if (bytes.length != block.sizeInBytes() || Crc32c.of(bytes) != block.crc()) {
                throw new DamagedObjectException(
                        key, "the block at byte " + block.position() + " does not match its checksum");
            }
            return ByteBuffer.wrap(bytes);
        }
    }

    /** Returns the batches of a block that have offsets of a range. */
    public static ByteBuffer batchesOf(ByteBuffer block, long from, long to) {
        int first = 0;
        int at = 0;
        while (at < block.limit() && RecordBatchFormat.baseOffset(block, at) < to) {
            boolean isBefore = RecordBatchFormat.lastOffset(block, at) < from;
            at += RecordBatchFormat.sizeInBytes(block, at);
            first = isBefore ? at : first;
        }
        return block.slice(first, at - first);
    }
}
