package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file system operations that storage uses. Safe for any thread. Written bytes survive a crash only after
 * {@link FileChannel#force}. Created, renamed and deleted names survive it only after {@link #syncDirectory}.
 */
public interface Disk {
    /** Opens an existing file for reading. */
    FileChannel openToRead(Path file) throws IOException;

    /**
     * Opens an existing file for reads that bypass the page cache, if the file system can. Only a {@link BlockReader} can read it.
     */
    default FileChannel openUncached(Path file) throws IOException {
        return openToRead(file);
    }

    /** Opens a file for writing and reading, at position 0. Creates it if it is missing. */
    FileChannel openToWrite(Path file) throws IOException;

    /** As {@link #openToWrite}, but bypasses the page cache if the file system can. Writes must follow the rules of {@link DirectIo}. */
    default FileChannel openToWriteUncached(Path file) throws IOException {
        return openToWrite(file);
    }

    /**
     * Flushes a part of a file from {@link #openToWrite}, if the file system can. That only shortens the next {@link FileChannel#force}.
     *
     * @throws IOException if the flush has failed. The next one may not report that again
     */
    void forceRange(FileChannel file, long from, long bytes) throws IOException;

    /** Frees the page cache of a flushed part of a file, if the system can. Later reads get the same bytes from the disk. */
    default void dropCached(Path file, long from, long bytes) {}

    /** Returns the preallocator for the files below a directory, if their file system gains from one. */
    Optional<Preallocator> preallocator(Path directory) throws IOException;

    /** Creates a directory and its missing parents. */
    void createDirectories(Path directory) throws IOException;

    boolean exists(Path path);

    boolean isDirectory(Path path);

    /** Returns the names in a directory, in any order. */
    List<String> list(Path directory) throws IOException;

    long size(Path file) throws IOException;

    /** Time of the last change of a file's contents, in ms since the epoch. */
    long lastModifiedMs(Path file) throws IOException;

    /** Renames a file or directory. Replaces an existing file atomically. */
    void rename(Path from, Path to) throws IOException;

    /** Deletes a file or an empty directory if it exists. */
    void delete(Path path) throws IOException;

    /** Makes the names in a directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /** Size of the directory's volume. */
    long totalBytes(Path directory) throws IOException;

    /** Free space for this process on the directory's volume. */
    long usableBytes(Path directory) throws IOException;

    /**
     * Locks a file until the result is closed.
     *
     * @throws DirectoryInUseException if this or another process has locked it
     */
    AutoCloseable lock(Path file) throws IOException;
}
