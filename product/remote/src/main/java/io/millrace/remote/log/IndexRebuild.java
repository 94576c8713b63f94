package io.millrace.remote.log;

import static io.millrace.protocol.RecordBatchFormat.HEADER_SIZE;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.inspect.LogReplay;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives a lost index from its remote segment. The index before it has the state at its start. A later index or segment, or the local log, has the
 * outcome of the transactions that are open at its end. Blocks.
 */
record IndexRebuild(ObjectStore store, RemoteLog log, PartitionLog local) {
    /** Far more than any transaction marker has. */
    private static final int CONTROL_BYTES_MAX = 4_096;

    /** Returns empty if these sources do not determine the index. */
    Optional<SegmentIndex> rebuild(RemoteSegment segment, long nowMs) throws IOException {
        LogReplay replay = new LogReplay();
        if (segment.baseOffset() > log.startOffset()
                && !replay.startFrom(indexAt(segment.baseOffset() - 1).snapshot())) {
            return Optional.empty();
        }
        List<SegmentIndex.Block> blocks = replay(segment, replay, nowMs);
        LogSnapshot snapshot = replay.snapshot(segment.endOffset());
        Optional<List<AbortedRecords>> later = abortedLater(replay, segment.endOffset(), nowMs);
        if (later.isEmpty() || snapshot.lastLeaderEpoch() != segment.lastLeaderEpoch()) {
            return Optional.empty();
        }
        List<AbortedRecords> aborted = new ArrayList<>(replay.aborted());
        aborted.addAll(later.get());
        aborted.removeIf(each -> each.firstOffset() >= segment.endOffset());
        return Optional.of(new SegmentIndex(blocks, aborted, snapshot));
    }

    private List<SegmentIndex.Block> replay(RemoteSegment segment, LogReplay replay, long nowMs) throws IOException {
        try (CheckedBatches batches = CheckedBatches.download(store, segment);
                InputStream in = new BufferedInputStream(batches)) {
            byte[] start = new byte[CONTROL_BYTES_MAX];
            while (in.readNBytes(start, 0, HEADER_SIZE) > 0) {
                int size = RecordBatchFormat.sizeInBytes(ByteBuffer.wrap(start), 0);
                int read = HEADER_SIZE + in.readNBytes(start, HEADER_SIZE, Math.min(size, start.length) - HEADER_SIZE);
                in.skipNBytes(size - read);
                replay.apply(ByteBuffer.wrap(start, 0, read), nowMs);
            }
            return batches.blocks();
        }
    }

    /** Returns the aborts that the replay has not reached. Continues it through segments whose indexes are lost too. */
    private Optional<List<AbortedRecords>> abortedLater(LogReplay replay, long end, long nowMs) throws IOException {
        long offset = end;
        while (replay.hasOpenTransactionBefore(end)) {
            if (offset >= log.endOffset()) {
                return abortedLocally(offset);
            }
            RemoteSegment next = segmentAt(offset);
            try {
                return Optional.of(SegmentIndex.read(store, next).abortedTransactions());
            } catch (DamagedObjectException | MissingObjectException alsoLost) {
                offset = replay(next, replay, nowMs).getLast().endOffset();
            }
        }
        return Optional.of(List.of());
    }

    private Optional<List<AbortedRecords>> abortedLocally(long offset) {
        boolean isDecided = local.localStartOffset() <= offset
                && local.damage().isEmpty()
                && ObjectRewrites.stableOffset(local) > offset;
        return isDecided ? Optional.of(local.abortedTransactions(offset, offset + 1)) : Optional.empty();
    }

    private SegmentIndex indexAt(long offset) throws IOException {
        return SegmentIndex.read(store, segmentAt(offset));
    }

    private RemoteSegment segmentAt(long offset) throws IOException {
        return new RemoteLogReader(log, ManifestPages.of(store))
                .segmentAt(offset)
                .orElseThrow();
    }
}
