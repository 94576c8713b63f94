package io.millrace.storage.flush;

import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.flush.SpareFiles.EmptyFile;
import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequence of files that have the journal's entries. The newest one receives them. It grows beyond its size if the next one is not ready.
 * Positions count the bytes that were ever written to the journal. Used by the flusher thread.
 */
final class JournalFiles {
    /** With few logs, so many files become free at once, and are needed again soon. */
    private static final int SPARES_MIN = 4;

    private final Volume volume;
    private final int fileBytes;
    private final SpareFiles spares;

    /** The oldest file is first. */
    private final Deque<UsedFile> used = new ArrayDeque<>();

    /** The last of the used files. */
    private @Nullable JournalFile newest;

    private @Nullable ByteBuffer buffer;
    private long endPosition;

    private record UsedFile(EmptyFile file, long startPosition) {}

    /** @param generation highest generation that was used before */
    JournalFiles(Volume volume, long generation) {
        this.volume = volume;
        this.fileBytes = volume.config().journal().fileBytes();
        this.spares = new SpareFiles(volume, generation);
    }

    boolean exist() {
        return !used.isEmpty();
    }

    long endPosition() {
        return endPosition;
    }

    /** Number of bytes that were written to the files in use. */
    long length() {
        return used.isEmpty() ? 0 : endPosition - used.getFirst().startPosition();
    }

    /** See {@link SpareFiles#hasFailed}. */
    boolean hasFailed() {
        return spares.hasFailed();
    }

    /**
     * Writes entries durably. After a failure, only {@link #deleteAll} may be called.
     *
     * @param bytes about the size of the entries
     */
    void write(long bytes, IoConsumer<JournalFile> addEntries) throws IOException {
        switchIfDue(bytes);
        JournalFile file = newest == null ? continueIn(spares.first()) : newest;
        long sizeBefore = file.size();
        addEntries.accept(file);
        file.writeFrame();
        long growth = file.size() - Math.max(sizeBefore, used.getLast().file().bytes());
        if (growth > 0) {
            // Without this, appends would use the reserve until the next periodic check.
            var _ = volume.takesSpace(Math.toIntExact(growth));
        }
        file.force();
        endPosition += file.size() - sizeBefore;
    }

    /** Continues in the next file if so many bytes do not fit into the newest one, or if only the next one is preallocated. */
    void switchIfDue(long bytes) throws IOException {
        JournalFile file = newest;
        if (file == null) {
            return;
        }
        boolean isPreallocated = used.getLast().file().bytes() >= fileBytes;
        // A journal that gets little stays a small file.
        if (file.size() >= fileBytes / (isPreallocated ? 2 : 8)) {
            spares.request();
            boolean isFull = file.size() + bytes >= fileBytes;
            EmptyFile next = isFull || !isPreallocated ? spares.take(isFull ? 0 : fileBytes) : null;
            if (next != null) {
                newest = null;
                file.close();
                var _ = continueIn(next);
            }
        }
    }

    private JournalFile continueIn(EmptyFile file) throws IOException {
        used.addLast(new UsedFile(file, endPosition));
        if (buffer == null) {
            buffer = JournalFile.buffer();
        }
        JournalFile opened = JournalFile.open(new PatientDisk(volume.disk()), file.path(), buffer);
        newest = opened;
        return opened;
    }

    /** Gives up the files that end at or before a position, except for the newest one. */
    void releaseBefore(long position) {
        while (used.size() > 1) {
            UsedFile oldest = used.removeFirst();
            if (used.getFirst().startPosition() > position) {
                used.addFirst(oldest);
                return;
            }
            spares.release(oldest.file(), SPARES_MIN + used.size() / 4);
        }
    }

    /** Deletes all files durably. */
    void deleteAll() throws IOException {
        JournalFile file = newest;
        newest = null;
        if (file != null) {
            file.close();
        }
        List<EmptyFile> files = used.stream().map(UsedFile::file).toList();
        used.clear();
        spares.deleteAll(files);
    }
}
