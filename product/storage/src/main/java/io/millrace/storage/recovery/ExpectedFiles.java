package io.millrace.storage.recovery;

import io.millrace.storage.LogPosition;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.log.SealedSegments.Sealed;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;

/**
 * Combines the records that say which files a log should have: its entry in the checkpoint, its {@link SealedSegments}, its
 * time indexes, and the progress of compaction. Any one of them may be missing or outdated.
 */
final class ExpectedFiles {
    private final SealedSegments saved;
    private final NavigableMap<Long, Sealed> listed;
    private final Checkpoint.Point point;
    private final long compactedTo;

    /** @param bases the base offsets of the segments that exist, and {@code timeIndexes} those of the time indexes */
    ExpectedFiles(
            Checkpoint.Point entry,
            SealedSegments saved,
            long compactedTo,
            NavigableSet<Long> bases,
            NavigableSet<Long> timeIndexes) {
        this.saved = saved;
        this.listed = saved.unchangedBy(compactedTo);
        // A list from before a truncation must neither delete a segment nor claim records.
        long listedEnd =
                saved.segments().isEmpty() ? -1 : saved.segments().getLast().endOffset();
        boolean endsAtSegment = bases.contains(listedEnd);
        boolean keepsSegments = bases.headSet(saved.start().localOffset(), true).size() <= 1;
        this.compactedTo = endsAtSegment ? Math.max(compactedTo, saved.compactedTo()) : compactedTo;
        // An index before the first segment shows lost records also if no checkpoint has described the log yet.
        long indexedEnd = !bases.isEmpty() && timeIndexes.lower(bases.first()) != null ? bases.first() : -1;
        this.point = entry.expecting(entry.expected().atLeast(indexedEnd).atLeast(endsAtSegment ? listedEnd : -1))
                .startingAt(
                        keepsSegments
                                ? entry.start()
                                        .deletedTo(saved.start().offset())
                                        .evictedTo(saved.start().localOffset())
                                : entry.start());
    }

    /**
     * Returns the segments that the last compaction has merged into others, and that are back among current files. Their
     * tombstones and transaction markers may be gone. An older copy of all files is consistent, and has none.
     *
     * @param left the base offsets that this compaction has left
     */
    static List<Long> mergedByCompaction(
            NavigableSet<Long> bases, SealedSegments saved, long compactedTo, List<Long> left) {
        if (left.isEmpty() || saved.segments().isEmpty()) {
            return List.of();
        }
        long listedEnd = saved.segments().getLast().endOffset();
        Set<Long> listed = new HashSet<>(Set.of(listedEnd));
        saved.segments().forEach(each -> listed.add(each.baseOffset()));
        boolean isListOlder = saved.compactedTo() < compactedTo;
        if (isListOlder && left.stream().noneMatch(base -> base > listedEnd && bases.contains(base))) {
            return List.of();
        }
        Set<Long> current = new HashSet<>(left);
        return bases.subSet(left.getFirst(), left.getLast()).stream()
                .filter(base -> base <= listedEnd && !current.contains(base) && listed.contains(base) == isListOlder)
                .toList();
    }

    SealedSegments saved() {
        return saved;
    }

    NavigableMap<Long, Sealed> listed() {
        return listed;
    }

    /** The checkpoint's entry, with what the list and the time indexes add to it. */
    Checkpoint.Point point() {
        return point;
    }

    long compactedTo() {
        return compactedTo;
    }

    /** Whether the list has a segment that ends at an offset. */
    boolean hasSegmentBefore(long offset) {
        Map.Entry<Long, Sealed> before = listed.lowerEntry(offset);
        return before != null && before.getValue().endOffset() == offset;
    }

    /** Whether a segment and its transaction index were complete and flushed, whatever the checkpoint says. */
    boolean isAsListed(Segment segment, long nextBaseOffset) {
        Sealed entry = listed.get(segment.baseOffset());
        return entry != null
                && entry.matches(segment.sizeInBytes(), nextBaseOffset)
                && entry.transactionsChecksum() == segment.transactions().checksum();
    }

    /** Whether the recovery point is a position in a segment. Compaction has passed it only if the checkpoint is outdated. */
    boolean hasRecoveryPointIn(Segment segment) {
        LogPosition recoveryPoint = point.recoveryPoint();
        return segment.baseOffset() == recoveryPoint.segmentBaseOffset()
                && segment.sizeInBytes() >= recoveryPoint.position()
                && compactedTo <= segment.baseOffset();
    }

    /** Whether a segment's transaction index differs from its recorded checksum, or may belong to other batches. */
    boolean contradictsTransactionsOf(Segment segment) throws IOException {
        long checksum = point.expected().transactionsChecksum();
        if (hasRecoveryPointIn(segment) && checksum != TransactionIndex.UNKNOWN_CHECKSUM) {
            return segment.transactions().checksumBefore(point.recoveryPoint().offset()) != checksum;
        }
        Sealed entry = listed.get(segment.baseOffset());
        if (entry == null) {
            return false;
        }
        boolean mayBeUncompacted = segment.baseOffset() < compactedTo
                && entry.size() >= 0
                && entry.size() != segment.sizeInBytes()
                && segment.firstTimestampMs() >= 0;
        return mayBeUncompacted
                || entry.transactionsChecksum() != segment.transactions().checksum();
    }
}
