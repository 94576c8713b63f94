package io.millrace.storage.recovery;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.SealedSegments.Sealed;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.MissingRecords;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the flushed records that are missing before a log's last segment, and puts {@link MissingRecords} in their place. The
 * evidence is the checkpoints, the {@link SealedSegments}, indexes without a segment, and gaps that compaction cannot have left.
 * Reads no segment that is as listed. Used once, before the segments are loaded.
 */
final class LostSegments {
    private static final Logger LOG = LoggerFactory.getLogger(LostSegments.class);

    private final Volume volume;
    private final Disk disk;
    private final Path path;
    private final Checkpoint.Point point;
    private final NavigableMap<Long, Sealed> listed;
    private final long gapsBefore;

    /** The base offsets of segments that have existed. */
    private final NavigableSet<Long> expected = new TreeSet<>();

    private final Set<Long> damaged = new TreeSet<>();

    /** @param gapsBefore segments that start before this offset may end with a gap */
    LostSegments(Volume volume, Path path, Checkpoint.Point point, NavigableMap<Long, Sealed> listed, long gapsBefore) {
        this.volume = volume;
        this.disk = volume.disk();
        this.path = path;
        this.point = point;
        this.listed = listed;
        this.gapsBefore = gapsBefore;
    }

    /**
     * Returns the base offsets of the segments whose end is damaged, including those that it has created.
     *
     * @param bases the base offsets of the segments that exist, and {@code timeIndexes} those of the time indexes
     * @param unlisted the segments that a compaction has left, if the list is missing or older
     */
    Set<Long> mark(NavigableSet<Long> bases, Set<Long> timeIndexes, List<Long> unlisted) throws IOException {
        if (bases.isEmpty() || point.flushedOffset() <= point.start().localOffset()) {
            return damaged;
        }
        listed.values().forEach(each -> expected.addAll(List.of(each.baseOffset(), each.endOffset())));
        expected.addAll(timeIndexes);
        expected.addAll(unlisted);
        expected.add(point.recoveryPoint().segmentBaseOffset());
        expected.removeIf(base -> base < 0 || base >= point.flushedOffset());
        checkStart(bases.first());
        for (long base : bases.headSet(point.flushedOffset())) {
            Long next = bases.higher(base);
            if (next != null && next > point.start().localOffset()) {
                check(base, next);
            }
        }
        if (!damaged.isEmpty()) {
            disk.syncDirectory(path);
        }
        return damaged;
    }

    /** The first segment of a follower starts behind the log start if the leader's first batch does. So do its epochs. */
    private void checkStart(long firstBase) throws IOException {
        long start = point.start().localOffset();
        if (start >= firstBase) {
            return;
        }
        if (expected.lower(firstBase) == null
                && point.epochs().epochAt(firstBase - 1).isPresent()) {
            expected.add(start);
        }
        create(expected.subSet(Objects.requireNonNullElse(expected.floor(start), start), firstBase));
    }

    private void check(long base, long next) throws IOException {
        int size = Math.toIntExact(disk.size(SegmentName.path(path, base, SegmentName.LOG)));
        Sealed entry = listed.get(base);
        if (entry != null && entry.size() == size && entry.endOffset() <= next) {
            create(expected.subSet(entry.endOffset(), next));
            return;
        }
        if (size == 0 && entry == null && base < gapsBefore && hasTimeIndexEntry(base)) {
            create(Set.of(base)); // compaction would have emptied the index too
            create(expected.subSet(base + 1, next));
            return;
        }
        Segment segment = new Segment(volume.openFiles(), path, base, size, true, 0);
        try {
            int listedSize = entry == null ? -1 : entry.size();
            if (entry != null
                    && listedSize >= 0
                    && entry.endOffset() == next
                    && base < gapsBefore
                    && isOtherVersion(segment, listedSize)) {
                disk.rename(segment.log().path(), SegmentName.path(path, base, SegmentName.UNREPAIRED));
                create(Set.of(base));
                return;
            }
            long end = SegmentEnd.fromIndex(segment).orElse(Long.MAX_VALUE);
            boolean mayHaveGap = listedSize < 0 && base < gapsBefore;
            if (end > next
                    || (end < next
                            && !(mayHaveGap
                                    && expected.subSet(Math.max(end, base + 1), next)
                                            .isEmpty()))) {
                markEnd(segment, next, listedSize);
            }
        } finally {
            segment.retire();
        }
    }

    private boolean hasTimeIndexEntry(long base) throws IOException {
        Path index = SegmentName.path(path, base, SegmentName.TIME_INDEX);
        return disk.exists(index) && disk.size(index) > 0;
    }

    /**
     * Whether the index confirms that a file is not the listed one, nor a part of it. A version from before a compaction has values
     * whose tombstones and abort markers may be gone.
     */
    private static boolean isOtherVersion(Segment segment, int listedSize) throws IOException {
        int size = segment.sizeInBytes();
        Segment.IndexedBatch entry = segment.indexedBatchBefore(Long.MAX_VALUE);
        while (entry != null && (entry.position() < 0 || entry.position() > size - RecordBatchFormat.HEADER_SIZE)) {
            entry = segment.indexedBatchBefore(entry.lastOffset());
        }
        if (entry == null) {
            return size > listedSize;
        }
        int position = entry.position();
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        return segment.log().using(channel -> Reads.fully(channel, header, position))
                && RecordBatchFormat.lastOffset(header, 0) != entry.lastOffset();
    }

    private void markEnd(Segment segment, long next, int listedSize) throws IOException {
        long base = segment.baseOffset();
        SegmentEnd end = SegmentEnd.scan(disk, segment, next);
        if (end.offset() == next && (end.position() == listedSize || hasTruncatedBatchAt(segment, end))) {
            repeatTruncation(segment, end.position());
        }
        if (end.offset() >= Math.min(next, point.flushedOffset())) {
            return;
        }
        NavigableSet<Long> missing = expected.subSet(Math.max(end.offset(), base + 1), true, next, false);
        create(missing);
        if (end.position() < segment.sizeInBytes()) {
            damaged.add(base);
        } else if (!missing.contains(end.offset()) && (listedSize >= 0 || base >= gapsBefore)) {
            // Without the list, whole segments may be missing. Their records might not fit into this one.
            create(Set.of(listedSize >= 0 ? base : end.offset()));
            damaged.add(base);
        }
    }

    /** Whether the batch behind the end continues the segment in another leader epoch than the log. The list may be as old as the file. */
    private boolean hasTruncatedBatchAt(Segment segment, SegmentEnd end) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        return end.position() <= segment.sizeInBytes() - header.capacity()
                && segment.log().using(channel -> Reads.fully(channel, header, end.position()))
                && RecordBatchFormat.baseOffset(header, 0) == end.offset()
                && point.epochs()
                        .epochAt(end.offset())
                        .filter(epoch -> epoch != RecordBatchFormat.leaderEpoch(header, 0))
                        .isPresent();
    }

    /** An older version of a file has bytes that a truncation has removed. The next segment has their offsets. */
    private void repeatTruncation(Segment segment, int size) throws IOException {
        LOG.warn("Truncating {} to {} bytes again", segment.log().path(), size);
        try (FileChannel file = disk.openToWrite(segment.log().path())) {
            file.truncate(size);
            file.force(true);
        }
    }

    private void create(Set<Long> bases) throws IOException {
        for (long base : bases) {
            LOG.warn("{} is missing, too short or outdated", SegmentName.path(path, base, SegmentName.LOG));
            MissingRecords.mark(disk, path, base);
            damaged.add(base);
        }
    }
}
