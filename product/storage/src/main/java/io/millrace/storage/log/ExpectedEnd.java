package io.millrace.storage.log;

import io.millrace.storage.segment.TransactionIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a checkpoint's entry that the newest files of a log are compared with.
 *
 * <pre>
 *  0  8  offset
 *  8  8  checksum of the transaction index
 * 16  8  lost end offset, -1: none
 * 24  4  number of leader epochs before the loss
 * 28     leader epochs: 4 epoch, 8 offset of its first record
 * </pre>
 *
 * @param offset the records before it were flushed, to the segments or to the journal. -1 if unknown
 * @param transactionsChecksum of the entries before the recovery point, in the transaction index of its segment
 */
public record ExpectedEnd(long offset, long transactionsChecksum, LostEnd lost) {
    public static final ExpectedEnd UNKNOWN = new ExpectedEnd(-1, TransactionIndex.UNKNOWN_CHECKSUM, LostEnd.NONE);

    private static final int FIXED = 28;
    private static final int EPOCH = 12;

    public ExpectedEnd atLeast(long flushedOffset) {
        return new ExpectedEnd(Math.max(offset, flushedOffset), transactionsChecksum, lost);
    }

    int sizeInBytes() {
        return FIXED + EPOCH * lost.epochs().starts().size();
    }

    void writeTo(ByteBuffer contents) {
        List<LeaderEpochs.Start> starts = lost.epochs().starts();
        contents.putLong(offset)
                .putLong(transactionsChecksum)
                .putLong(lost.offset())
                .putInt(starts.size());
        starts.forEach(start -> contents.putInt(start.epoch()).putLong(start.offset()));
    }

    static ExpectedEnd read(ByteBuffer contents) {
        long offset = contents.getLong();
        long checksum = contents.getLong();
        long lostOffset = contents.getLong();
        List<LeaderEpochs.Start> starts = new ArrayList<>();
        for (int count = contents.getInt(); count > 0; count--) {
            starts.add(new LeaderEpochs.Start(contents.getInt(), contents.getLong()));
        }
        return new ExpectedEnd(offset, checksum, new LostEnd(lostOffset, new LeaderEpochs(List.copyOf(starts))));
    }
}
