package io.millrace.storage.disk;

import io.millrace.system.IoFunction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file with several concurrent readers. The first reader opens it, and {@link OpenFiles} closes it when it has no readers and too many
 * files are open. Safe for any thread. The lock of this object guards its fields, and is taken before that of {@link OpenFiles}.
 */
public final class SharedFile {
    private final OpenFiles files;
    private Path path;
    private @Nullable FileChannel channel;
    private int users;
    private boolean retired;
    private volatile boolean recentlyUsed;

    SharedFile(OpenFiles files, Path path) {
        this.files = files;
        this.path = path;
    }

    public synchronized Path path() {
        return path;
    }

    /** Renames the file. Present readers keep it open. */
    public synchronized void rename(Path to) throws IOException {
        files.disk().rename(path, to);
        path = to;
    }

    /**
     * Replaces the contents durably, and retires this file. Present readers keep the old contents.
     *
     * @return the file with the new contents
     * @throws NoSuchFileException if the file is retired
     */
    public synchronized SharedFile replaceBy(ByteBuffer contents) throws IOException {
        if (retired) {
            throw new NoSuchFileException(path.toString(), null, "the file was deleted or replaced");
        }
        CheckedFile.replace(files.disk(), path, contents);
        retire();
        return files.file(path);
    }

    /**
     * Returns the open file. It stays open until {@link #release}. If the interrupt of a reader has closed it, it is opened again.
     *
     * @throws NoSuchFileException if the file is missing or retired. Another file may have its name by then
     */
    public FileChannel acquire() throws IOException {
        recentlyUsed = true;
        FileChannel open;
        boolean opened = false;
        synchronized (this) {
            open = channel;
            if (open == null || !open.isOpen()) {
                if (retired) {
                    throw new NoSuchFileException(path.toString(), null, "the file was deleted or replaced");
                }
                open = files.open(this);
                channel = open;
                opened = true;
            }
            users++;
        }
        if (opened) {
            files.closeExcess();
        }
        return open;
    }

    /** Runs an operation and keeps the file open for it. */
    public <T> T using(IoFunction<FileChannel, T> use) throws IOException {
        FileChannel open = acquire();
        try {
            return use.apply(open);
        } finally {
            release();
        }
    }

    /** Ends the use that {@link #acquire} has started. */
    public synchronized void release() {
        users--;
        if (retired || files.isAboveLimit()) {
            closeIfIdle();
        }
    }

    /** Prevents new readers, because the file is deleted or replaced. The last present reader closes it. */
    public synchronized void retire() {
        retired = true;
        closeIfIdle();
    }

    /** Closes the file if it has no readers. */
    synchronized void closeIfIdle() {
        if (users == 0 && channel != null) {
            files.close(this, channel);
            channel = null;
        }
    }

    /** Whether the file was used since the last call. */
    boolean takeRecentlyUsed() {
        boolean wasUsed = recentlyUsed;
        recentlyUsed = false;
        return wasUsed;
    }
}
