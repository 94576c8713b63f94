package io.millrace.storage.log;

import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.OptionalFiles;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list of a log's segments before its recovery point, which tells a lost file from a gap that compaction has left. Also has
 * second copies of two values from the files of the log directory. Stored in the log's directory as {@code sealed-segments}, a
 * {@link CheckedFile} with these contents:
 *
 * <pre>
 *  0  8  log start offset
 *  8  8  local start offset
 * 16  8  offset up to which compaction may have removed records
 * 24     for each segment:
 *  0  8  base offset
 *  8  8  base offset of the next segment
 * 16  4  size, -1 if the segment is damaged
 * 20  8  checksum of its transaction index
 * </pre>
 *
 * A log can do without the file. It is flushed only if a segment has aborted transactions: nothing else shows at a start that their index
 * is lost, and consumers would read their records as committed. It is deleted durably before one of its segments is replaced or truncated.
 */
public record SealedSegments(LogStart start, long compactedTo, List<Sealed> segments) {
    public static final String FILE = "sealed-segments";
    public static final SealedSegments NONE = new SealedSegments(LogStart.at(0), 0, List.of());

    private static final Logger LOG = LoggerFactory.getLogger(SealedSegments.class);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c5353, (short) 1);
    private static final int FIXED = 24;
    private static final int ENTRY = 28;

    /** One segment. */
    public record Sealed(long baseOffset, long endOffset, int size, long transactionsChecksum) {
        public boolean matches(long fileSize, long nextBaseOffset) {
            return size == fileSize && endOffset == nextBaseOffset;
        }
    }

    public static SealedSegments of(SegmentList all, Checkpoint.Point point, long compactedTo) {
        List<Sealed> sealed = new ArrayList<>();
        int count = all.floor(point.recoveryPoint().segmentBaseOffset());
        for (int i = 0; i < count; i++) {
            Segment segment = all.get(i);
            sealed.add(new Sealed(
                    segment.baseOffset(),
                    all.get(i + 1).baseOffset(),
                    segment.damage().isEmpty() ? segment.sizeInBytes() : -1,
                    segment.transactions().checksum()));
        }
        return new SealedSegments(point.start(), compactedTo, List.copyOf(sealed));
    }

    /** Returns the segments by their base offsets, without those that a later compaction may have replaced. */
    public NavigableMap<Long, Sealed> unchangedBy(long presentCompactedTo) {
        NavigableMap<Long, Sealed> all = new TreeMap<>();
        segments.forEach(segment -> all.put(segment.baseOffset(), segment));
        return presentCompactedTo > compactedTo ? all.tailMap(presentCompactedTo, true) : all;
    }

    /** Returns the list of a log that is truncated to the recovery point of an entry. */
    public SealedSegments truncatedTo(Checkpoint.Point target) {
        LogPosition end = target.recoveryPoint();
        List<Sealed> remaining = new ArrayList<>(segments);
        remaining.removeIf(each -> each.endOffset() > end.segmentBaseOffset());
        if (end.position() > 0) {
            remaining.add(new Sealed(
                    end.segmentBaseOffset(),
                    end.offset(),
                    end.position(),
                    target.expected().transactionsChecksum()));
        }
        return new SealedSegments(target.start(), Math.min(compactedTo, end.offset()), List.copyOf(remaining));
    }

    /** Returns {@link #NONE} if the file is missing or damaged. */
    public static SealedSegments read(Disk disk, Path log) throws IOException {
        try {
            return FORMAT.read(disk, log.resolve(FILE))
                    .map(SealedSegments::parse)
                    .orElse(NONE);
        } catch (IOException e) {
            if (!(e instanceof CorruptFileException) && DiskFault.mayPass(e)) {
                throw e;
            }
            LOG.info("{}: the file {} is written again from the segments: {}", log, FILE, e.getMessage());
            return NONE;
        }
    }

    private static SealedSegments parse(ByteBuffer contents) {
        if (contents.remaining() < FIXED) {
            return NONE; // zeros in the place of the checksum match empty contents
        }
        LogStart start = new LogStart(contents.getLong(), contents.getLong());
        long compactedTo = contents.getLong();
        List<Sealed> segments = new ArrayList<>();
        while (contents.hasRemaining()) {
            segments.add(new Sealed(contents.getLong(), contents.getLong(), contents.getInt(), contents.getLong()));
        }
        return new SealedSegments(start, compactedTo, List.copyOf(segments));
    }

    /** Returns false, and leaves no file, if there is no space. */
    public boolean write(Disk disk, Path log) throws IOException {
        ByteBuffer contents = ByteBuffer.allocate(FIXED + ENTRY * segments.size())
                .putLong(start.offset())
                .putLong(start.localOffset())
                .putLong(compactedTo);
        segments.forEach(each -> contents.putLong(each.baseOffset())
                .putLong(each.endOffset())
                .putInt(each.size())
                .putLong(each.transactionsChecksum()));
        ByteBuffer bytes = FORMAT.bytes(contents.flip());
        return segments.stream().anyMatch(each -> each.transactionsChecksum() != 0)
                ? OptionalFiles.writeDurably(disk, log, FILE, bytes)
                : OptionalFiles.write(disk, log.resolve(FILE), bytes);
    }
}
