package io.millrace.storage.inspect;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.PreallocatedTail;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reports the last batches of one log, and then those that a running broker appends. Used by one thread. */
public final class LogFollower {
    private record Place(long segment, int position) {}

    private final Disk disk;
    private final Path log;
    private final LogDump dump;
    private Place next = new Place(0, 0);

    LogFollower(Disk disk, Path log, LogDump dump) {
        this.disk = disk;
        this.log = log;
        this.dump = dump;
    }

    /** Skips all but the last batches. Reads the headers of the newest segments to find them. */
    public void skipAllBut(int batches) throws IOException {
        int wanted = batches;
        for (Map.Entry<Long, Path> segment : segments().descendingMap().entrySet()) {
            ArrayDeque<Integer> boundaries = new ArrayDeque<>(List.of(0));
            try (FileChannel channel = disk.openToRead(segment.getValue())) {
                BatchCursor cursor = new BatchCursor(
                        channel, 0, PreallocatedTail.writtenBytes(channel, 0), BatchCursor.LOOKUP_BYTES);
                while (cursor.next()) {
                    boundaries.add(cursor.endPosition());
                    if (boundaries.size() - 1 > wanted) {
                        boundaries.removeFirst();
                    }
                }
            }
            next = new Place(segment.getKey(), boundaries.getFirst());
            wanted -= boundaries.size() - 1;
            if (wanted == 0) {
                return;
            }
        }
    }

    /**
     * Reports the complete batches behind the last reported one.
     *
     * @throws IOException also if the log has been truncated
     */
    public void reportNew() throws IOException {
        NavigableMap<Long, Path> segments = segments();
        for (Map.Entry<Long, Path> segment : segments.tailMap(next.segment()).entrySet()) {
            long base = segment.getKey();
            int from = base == next.segment() ? next.position() : 0;
            try (FileChannel channel = disk.openToRead(segment.getValue())) {
                if (channel.size() < from) {
                    throw new IOException(segment.getValue() + " was truncated or compacted. Run the command again");
                }
                BatchCursor cursor = new BatchCursor(
                        channel, from, PreallocatedTail.writtenBytes(channel, from), BatchCursor.SCAN_BYTES);
                while (cursor.next()) {
                    dump.batch(cursor);
                    next = new Place(base, cursor.endPosition());
                }
            }
        }
    }

    private NavigableMap<Long, Path> segments() throws IOException {
        if (!disk.exists(log)) {
            throw new NoSuchFileException(log.toString());
        }
        NavigableMap<Long, Path> segments = new TreeMap<>();
        for (String name : disk.list(log)) {
            SegmentName.offsetOf(name, SegmentName.LOG).ifPresent(base -> segments.put(base, log.resolve(name)));
        }
        return segments;
    }
}
