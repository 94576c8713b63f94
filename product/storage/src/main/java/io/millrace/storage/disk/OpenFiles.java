package io.millrace.storage.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of files that are open for reading. Above the limit it closes idle files that were not used recently (second-chance
 * algorithm). Files in use stay open above the limit, until their last reader releases them. Safe for any thread.
 */
public final class OpenFiles implements AutoCloseable {
    private static final int MAX_CLOSED_AT_ONCE = 8;

    private final Disk disk;
    private final int max;
    private final SequencedSet<SharedFile> open = new LinkedHashSet<>();

    /** The size of {@link #open}, for readers that take no lock. */
    private volatile int count;

    public OpenFiles(Disk disk, int max) {
        this.disk = disk;
        this.max = max;
    }

    public Disk disk() {
        return disk;
    }

    public SharedFile file(Path path) {
        return new SharedFile(this, path);
    }

    /** Number of open files. */
    public int count() {
        return count;
    }

    boolean isAboveLimit() {
        return count > max;
    }

    FileChannel open(SharedFile file) throws IOException {
        FileChannel channel = disk.openToRead(file.path());
        synchronized (this) {
            open.add(file);
            count = open.size();
        }
        return channel;
    }

    void close(SharedFile file, FileChannel channel) {
        synchronized (this) {
            open.remove(file);
            count = open.size();
        }
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void closeExcess() {
        for (int attempt = 0; attempt < MAX_CLOSED_AT_ONCE; attempt++) {
            SharedFile candidate = notRecentlyUsed();
            if (candidate == null) {
                return;
            }
            candidate.closeIfIdle();
        }
    }

    private synchronized @Nullable SharedFile notRecentlyUsed() {
        if (!isAboveLimit()) {
            return null;
        }
        for (int checked = 0; checked < open.size(); checked++) {
            SharedFile oldest = open.removeFirst();
            open.addLast(oldest);
            if (!oldest.takeRecentlyUsed()) {
                return oldest;
            }
        }
        return open.getFirst();
    }

    @Override
    public void close() {
        for (SharedFile file : snapshot()) {
            file.retire();
        }
    }

    private synchronized SharedFile[] snapshot() {
        return open.toArray(SharedFile[]::new);
    }
}
