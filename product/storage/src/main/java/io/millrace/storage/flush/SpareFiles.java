package io.millrace.storage.flush;

import io.millrace.storage.disk.DirectIo;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the journal with empty files, and takes those back whose entries are not needed any more. Another thread creates, empties and
 * deletes them, so that appends do not wait. Called by the flusher thread.
 *
 * <p>Files are handed out in the order of their generations. They lose their entries in the same order, each durably before the next:
 * otherwise a power failure could keep entries that a later file has discarded.
 */
final class SpareFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SpareFiles.class);

    /** A flush of the journal may have to wait for one such write of zeros. */
    private static final int WRITE_BYTES = 256 << 10;

    private final Volume volume;
    private final Disk disk;
    private final Queue<EmptyFile> released = new ConcurrentLinkedQueue<>();
    private final Deque<EmptyFile> spares = new ConcurrentLinkedDeque<>();

    /** The calls of {@link #wake} that the thread has not seen. It runs while this is positive. */
    private final AtomicInteger wakes = new AtomicInteger();

    private volatile boolean wanted;
    private volatile int sparesMax = 1;
    private volatile boolean failed;

    /** Held while a file is created, emptied or deleted. Guards the fields below. */
    private final ReentrantLock changing = new ReentrantLock();

    private long generation;
    private @Nullable ByteBuffer buffer;

    /** @param bytes the size of the file before its first entry */
    record EmptyFile(Path path, long bytes) {}

    /** @param generation highest generation that was used before */
    SpareFiles(Volume volume, long generation) {
        this.volume = volume;
        this.disk = new PatientDisk(volume.disk());
        this.generation = generation;
    }

    /** Returns the first file of a journal. It is created at once, and therefore without zeros. */
    EmptyFile first() throws IOException {
        changing.lock();
        try {
            return create(0);
        } finally {
            changing.unlock();
        }
    }

    /** Returns the next file, null if none is ready or it is smaller than a size. */
    @Nullable
    EmptyFile take(long bytesMin) {
        EmptyFile next = spares.peekFirst();
        return next != null && next.bytes() >= bytesMin ? spares.pollFirst() : null;
    }

    /** Lets a file be prepared, unless one is ready. */
    void request() {
        if (!wanted && spares.isEmpty()) {
            wanted = true;
            wake();
        }
    }

    /**
     * Takes the oldest file of the journal back.
     *
     * @param keptMax number of empty files that are worth their space
     */
    void release(EmptyFile file, int keptMax) {
        sparesMax = keptMax;
        released.add(file);
        wake();
    }

    /** Whether a file could not be prepared for lack of space. Only {@link #deleteAll} ends that. */
    boolean hasFailed() {
        return failed;
    }

    private void wake() {
        if (wakes.getAndIncrement() == 0) {
            volume.helpers().execute(this::work);
        }
    }

    private void work() {
        for (int seen = wakes.get(); seen > 0; seen = wakes.addAndGet(-seen)) {
            while (tryStep()) {
                // the lock is free between the steps, so that a stop does not wait for all of them
            }
        }
    }

    private boolean tryStep() {
        changing.lock();
        try {
            return volume.isOnline() && !failed && step();
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                LOG.warn("Cannot prepare a file in {}: {}", volume.journal(), e.getMessage());
                failed = true;
            } else {
                volume.fail(e);
            }
        } catch (RuntimeException e) {
            volume.fail(e);
        } finally {
            changing.unlock();
        }
        return false;
    }

    private boolean step() throws IOException {
        EmptyFile oldest = released.peek();
        if (oldest != null) {
            if (spares.size() < sparesMax) {
                spares.addLast(empty(oldest.path(), preallocatedBytes()));
            } else {
                delete(oldest);
            }
            released.remove(); // last: after a failure the file may still have its entries
            return true;
        }
        EmptyFile surplus = spares.size() > sparesMax ? spares.pollLast() : null;
        if (surplus != null) {
            delete(surplus);
            return true;
        }
        if (wanted && spares.isEmpty()) {
            spares.addLast(create(preallocatedBytes()));
        }
        wanted = false;
        return false;
    }

    private long preallocatedBytes() {
        int bytes = volume.config().journal().fileBytes();
        return volume.mayPreallocate(bytes) ? bytes : 0;
    }

    private EmptyFile create(long bytes) throws IOException {
        Path path = JournalReplay.pathOf(volume.journal(), generation + 1);
        try {
            EmptyFile created = empty(path, bytes);
            disk.syncDirectory(volume.journal());
            volume.checkSpace();
            return created;
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                disk.delete(path);
            }
            throw e;
        }
    }

    private EmptyFile empty(Path path, long bytes) throws IOException {
        if (buffer == null) {
            buffer = DirectIo.alignedBuffer(WRITE_BYTES);
        }
        generation++;
        return new EmptyFile(path, JournalFile.empty(disk, path, generation, bytes, buffer));
    }

    private void delete(EmptyFile file) throws IOException {
        disk.delete(file.path());
        disk.syncDirectory(volume.journal());
    }

    /**
     * Deletes all files of the journal durably.
     *
     * @param inUse those that were not released, the oldest first
     */
    void deleteAll(List<EmptyFile> inUse) throws IOException {
        changing.lock();
        try {
            wanted = false;
            released.addAll(inUse);
            released.addAll(spares);
            spares.clear();
            for (EmptyFile file = released.peek(); file != null; file = released.peek()) {
                delete(file);
                released.remove();
            }
            failed = false;
        } finally {
            changing.unlock();
        }
    }
}
