package io.millrace.remote.log;

import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.LogSnapshot.EpochStart;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Describes a remote segment. Immutable. These are the contents of its {@link ObjectFormat}; {@code [x]} is an int32 count and that
 * many x.
 *
 * <pre>
 * index   = [block], [aborted], endOffset int64, [leaderEpoch int32, startOffset int64], producer snapshot file [int8]
 * block   = baseOffset int64, endOffset int64, position int64, sizeInBytes int32, maxTimestampMs int64, crc int32
 * aborted = producerId int64, firstOffset int64, lastOffset int64, lastStableOffset int64
 * </pre>
 *
 * @param blocks at least one. They cover the offsets and the bytes of the segment without gaps
 * @param abortedTransactions those with records in the segment, also if their marker is in a later one
 * @param snapshot the leader epochs and the producers of the log at the end of the segment
 */
public record SegmentIndex(List<Block> blocks, List<AbortedRecords> abortedTransactions, LogSnapshot snapshot) {
    /** "MRSI" */
    private static final ObjectFormat FORMAT = new ObjectFormat(0x4d525349, (short) 1);

    /**
     * Whole batches: the unit of download and verification.
     *
     * @param endOffset base offset of the next block
     * @param crc CRC-32C of all its bytes
     */
    public record Block(
            long baseOffset, long endOffset, long position, int sizeInBytes, long maxTimestampMs, int crc) {}

    public SegmentIndex {
        blocks = List.copyOf(blocks);
        abortedTransactions = List.copyOf(abortedTransactions);
    }

    /** @throws DamagedObjectException if the object is no intact index */
    public static SegmentIndex read(ObjectStore store, RemoteSegment segment) throws IOException {
        return read(store, segment.indexKey(), segment.endOffset());
    }

    static SegmentIndex read(ObjectStore store, String key, long endOffset) throws IOException {
        SegmentIndex index = FORMAT.read(store, key, SegmentIndex::decode);
        if (index.blocks.isEmpty() || index.blocks.getLast().endOffset() != endOffset) {
            throw new DamagedObjectException(key, "it describes another segment");
        }
        return index;
    }

    /** Returns the snapshot with a buffer position of its own. */
    @Override
    public LogSnapshot snapshot() {
        return new LogSnapshot(
                snapshot.offset(), snapshot.epochs(), snapshot.producers().duplicate());
    }

    /** Returns the number of the first block that ends behind an offset, or the number of blocks if there is none. */
    public int blockAt(long offset) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).endOffset() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    void write(ObjectStore store, String key) throws IOException {
        FORMAT.write(store, key, this::encode);
    }

    private void encode(DataOutputStream out) throws IOException {
        out.writeInt(blocks.size());
        for (Block block : blocks) {
            out.writeLong(block.baseOffset());
            out.writeLong(block.endOffset());
            out.writeLong(block.position());
            out.writeInt(block.sizeInBytes());
            out.writeLong(block.maxTimestampMs());
            out.writeInt(block.crc());
        }
        out.writeInt(abortedTransactions.size());
        for (AbortedRecords aborted : abortedTransactions) {
            out.writeLong(aborted.producerId());
            out.writeLong(aborted.firstOffset());
            out.writeLong(aborted.lastOffset());
            out.writeLong(aborted.lastStableOffset());
        }
        out.writeLong(snapshot.offset());
        out.writeInt(snapshot.epochs().size());
        for (EpochStart epoch : snapshot.epochs()) {
            out.writeInt(epoch.leaderEpoch());
            out.writeLong(epoch.startOffset());
        }
        byte[] producers = new byte[snapshot.producers().remaining()];
        snapshot().producers().get(producers);
        out.writeInt(producers.length);
        out.write(producers);
    }

    private static SegmentIndex decode(DataInputStream in) throws IOException {
        return new SegmentIndex(
                ObjectFormat.list(
                        in,
                        _ -> new Block(
                                in.readLong(),
                                in.readLong(),
                                in.readLong(),
                                in.readInt(),
                                in.readLong(),
                                in.readInt())),
                ObjectFormat.list(
                        in, _ -> new AbortedRecords(in.readLong(), in.readLong(), in.readLong(), in.readLong())),
                new LogSnapshot(
                        in.readLong(),
                        ObjectFormat.list(in, _ -> new EpochStart(in.readInt(), in.readLong())),
                        ByteBuffer.wrap(in.readNBytes(in.readInt()))));
    }
}
