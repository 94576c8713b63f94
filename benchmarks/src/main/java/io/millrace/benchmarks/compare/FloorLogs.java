package io.millrace.benchmarks.compare;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.disk.Preallocator;
import io.millrace.storage.disk.Writes;
import io.millrace.storage.segment.PreallocatedTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** The files that the {@link FloorServer} appends to for one connection. Closing deletes them. */
final class FloorLogs implements AutoCloseable {
    static final String SUFFIX = ".log";

    private static final long PREALLOCATED_BYTES = 1L << 30;
    private static final Disk DISK = new FileDisk();

    private final Path[] paths;
    private final FileChannel[] files;
    private final long[] sizes;
    private final Optional<Preallocator> preallocator;
    private final PreallocatedTail[] tails;
    private int last;

    FloorLogs(Path directory, int count) throws IOException {
        paths = new Path[count];
        files = new FileChannel[count];
        sizes = new long[count];
        preallocator = DISK.preallocator(directory);
        tails = new PreallocatedTail[count];
        for (int i = 0; i < count; i++) {
            tails[i] = new PreallocatedTail();
            paths[i] = Files.createTempFile(directory, "", SUFFIX);
            files[i] = FileChannel.open(paths[i], StandardOpenOption.READ, StandardOpenOption.WRITE);
        }
    }

    /** Appends to the files in turn. */
    void append(ByteBuffer bytes) throws IOException {
        last = (last + 1) % files.length;
        if (preallocator.isPresent() && preallocator.get().isReady()) {
            preallocate(preallocator.get(), sizes[last] + bytes.limit());
        }
        for (int at = 0; at < bytes.limit(); ) {
            int piece = Math.min(bytes.limit() - at, Writes.PIECE_BYTES - (int) (sizes[last] % Writes.PIECE_BYTES));
            int written = files[last].write(bytes.slice(at, piece));
            at += written;
            sizes[last] += written;
        }
    }

    /** Allocates space ahead, as Millrace does. */
    private void preallocate(Preallocator ahead, long end) throws IOException {
        if (end > tails[last].end()) {
            tails[last].extend(ahead, paths[last], sizes[last], end + PREALLOCATED_BYTES / files.length);
            if (files[last].size() < tails[last].end()) {
                throw new IOException(
                        "Cannot preallocate " + paths[last] + ", so the floor would be too high. Is the volume full?");
            }
        }
    }

    /** The file of the last append. */
    FileChannel last() {
        return files[last];
    }

    long lastSize() {
        return sizes[last];
    }

    @Override
    public void close() throws IOException {
        for (int i = 0; i < files.length; i++) {
            try (FileChannel file = files[i]) {
                file.truncate(0); // frees the pages before the name disappears
            } finally {
                Files.delete(paths[i]);
            }
        }
    }
}
