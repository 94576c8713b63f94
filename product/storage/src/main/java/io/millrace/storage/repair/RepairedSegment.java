package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogDamage;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.CleanedSegment;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the batches of a repaired segment, and derives its transaction index and its remaining damage from them. Used by one thread. */
final class RepairedSegment {
    private final long baseOffset;
    private final CleanedSegment files;
    private final List<LogDamage> remaining = new ArrayList<>();

    /** The producer of each abort marker, by its offset. */
    private final NavigableMap<Long, Long> abortMarkers = new TreeMap<>();

    private long nextOffset;
    private @Nullable LogDamage unrepaired;
    private int unrepairedBytes;

    RepairedSegment(SegmentedLog log, long baseOffset) throws IOException {
        this.baseOffset = baseOffset;
        this.nextOffset = baseOffset;
        this.files = new CleanedSegment(
                log.volume().openFiles(),
                log.state().path(),
                baseOffset,
                log.config().indexIntervalBytes());
    }

    /** The offset behind the last batch. */
    long nextOffset() {
        return nextOffset;
    }

    /** Appends a batch that lies in an array, from position 0 to the limit. */
    void append(ByteBuffer batch) throws IOException {
        begin(batch);
        files.append(batch);
    }

    void append(BatchCursor batch) throws IOException {
        if (batch.sizeInBytes() <= BatchCursor.SCAN_BYTES) {
            append(batch.batch());
        } else {
            ByteBuffer header = RecordBatchFormat.copyHeader(batch.header(), batch.headerIndex());
            begin(header);
            files.append(header, out -> batch.bytesBehindHeader().transferTo(out));
        }
    }

    private void begin(ByteBuffer batch) throws IOException {
        long offset = RecordBatchFormat.baseOffset(batch, 0);
        writeDamageBefore(offset);
        nextOffset = RecordBatchFormat.lastOffset(batch, 0) + 1;
        TransactionMarker marker = RecordBatchFormat.isControl(batch, 0) ? TransactionMarker.read(batch, 0) : null;
        if (marker != null && !marker.commit()) {
            abortMarkers.put(offset, RecordBatchFormat.producerId(batch, 0));
        }
    }

    /**
     * Leaves the offsets up to the next batch damaged.
     *
     * @param bytes the size of their batches if it is known, else 0
     */
    void leaveDamaged(LogDamage range, int bytes) {
        unrepaired = range;
        unrepairedBytes += bytes;
    }

    boolean endsWithDamage() {
        return unrepaired != null;
    }

    /** Invalid bytes stand for the damage, so that a check finds it again after a restart. */
    private void writeDamageBefore(long offset) throws IOException {
        if (unrepaired != null && offset > nextOffset) {
            int position = files.sizeInBytes();
            files.appendInvalid(Math.max(RecordBatchFormat.HEADER_SIZE, unrepairedBytes));
            remaining.add(new LogDamage(
                    baseOffset, position, files.sizeInBytes(), nextOffset, offset - 1, LogDamage.Cause.HEADER));
        }
        unrepaired = null;
        unrepairedBytes = 0;
    }

    /** Whether an entry of the transaction index belongs into this segment. */
    boolean hasMarkerOf(AbortedRecords entry) {
        return Objects.equals(abortMarkers.get(entry.lastOffset()), entry.producerId())
                || remaining.stream().anyMatch(range -> range.contains(entry.lastOffset()));
    }

    /** Returns the offset of a producer's first abort marker in a range. */
    Optional<Long> abortMarkerIn(LogDamage range, long producerId) {
        return abortMarkers.subMap(range.firstOffset(), range.lastOffset() + 1).entrySet().stream()
                .filter(marker -> marker.getValue() == producerId)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    void endAt(long endOffset) throws IOException {
        writeDamageBefore(endOffset);
    }

    /** Flushes the files. */
    Segment finish(Collection<AbortedRecords> aborted) throws IOException {
        Segment segment = files.finish(List.copyOf(aborted));
        segment.damage(new SegmentDamage(List.copyOf(remaining)));
        return segment;
    }

    void discard() throws IOException {
        files.discard();
    }
}
