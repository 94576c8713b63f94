package io.millrace.storage.segment;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.disk.Writes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects small appends to a segment, so that a block of its file takes one write (decision 0035). The journal makes them durable meanwhile.
 * The file gets whole batches only, and gets them before it is read or flushed. After a failed write the buffer still has them.
 *
 * <p>Safe for any thread. Its lock is taken before that of the {@link SharedFile}.
 */
final class WriteBuffer implements SharedFile.PendingWrites {
    private static final byte[] ZEROS = new byte[4096];

    private final Disk disk;
    private final SharedFile shared;

    /** Null while the buffer is not in use. Its position is behind the last batch. */
    private volatile @Nullable ByteBuffer memory;

    private @Nullable WriteBufferPool lender;

    /** The position in the file that the memory starts at. */
    private int start;

    /** So many bytes of the memory are in the file too. */
    private int written;

    WriteBuffer(Disk disk, SharedFile shared) {
        this.disk = disk;
        this.shared = shared;
    }

    /**
     * Batches for the end of a file.
     *
     * @param to the file is preallocated at least up to here
     */
    record Append(List<ByteBuffer> buffers, int from, int to) {}

    /** Returns false if the append is large, the file has a reader, or the pool is empty. */
    synchronized boolean tryToAdd(FileChannel file, Append append, WriteBufferPool pool, int blockBytes)
            throws IOException {
        int bytes = append.to - append.from;
        if (bytes > blockBytes / 2) {
            return false;
        }
        ByteBuffer batches = memory != null ? memory : begin(append.from, pool, blockBytes + blockBytes / 2);
        if (batches == null) {
            return false;
        }
        int restOfBlock = Math.floorMod(-append.from, blockBytes);
        if (bytes > restOfBlock) {
            write(file, batches, restOfBlock);
            batches.clear();
            start = append.from;
            written = 0;
        }
        append.buffers.forEach(batches::put);
        return true;
    }

    private @Nullable ByteBuffer begin(int from, WriteBufferPool pool, int capacity) {
        lender = pool;
        memory = pool.take(capacity);
        start = from;
        written = 0;
        if (memory != null && !shared.tryToDelayWrites(this)) {
            discard();
        }
        return memory;
    }

    /** @param zeros fill the block, so that Linux caches it as one piece */
    private void write(FileChannel file, ByteBuffer batches, int zeros) throws IOException {
        int end = batches.position();
        if (written < end) {
            for (int done = 0; done < zeros; done += ZEROS.length) {
                batches.put(end + done, ZEROS, 0, Math.min(ZEROS.length, zeros - done));
            }
            Writes.fully(file, new ByteBuffer[] {batches.slice(written, end - written + zeros)}, 1, start + written);
            written = end;
        }
    }

    boolean isInUse() {
        return memory != null;
    }

    /** Writes what the file lacks. */
    synchronized void writeTo(FileChannel file) throws IOException {
        ByteBuffer batches = memory;
        if (batches != null) {
            write(file, batches, 0);
        }
    }

    /** Fills the end of a buffer, as far as the memory has the bytes. Returns the start of that buffer, which the file has to fill. */
    synchronized ByteBuffer read(ByteBuffer into, int from) {
        ByteBuffer batches = memory;
        int inFile = batches == null ? into.remaining() : Math.clamp(start - from, 0, into.remaining());
        if (batches != null && inFile < into.remaining()) {
            into.put(into.position() + inFile, batches, from + inFile - start, into.remaining() - inFile);
        }
        return into.slice(into.position(), inFile);
    }

    /** Opens the file again, because an interrupt of the reader would close the writer's channel. */
    @Override
    public synchronized void finish() throws IOException {
        ByteBuffer batches = memory;
        if (batches != null && written < batches.position()) {
            try (FileChannel file = disk.openToWrite(shared.path())) {
                writeTo(file);
            }
        }
        discard();
    }

    /** Returns the memory to the pool, without a write. */
    synchronized void discard() {
        ByteBuffer batches = memory;
        if (batches != null && lender != null) {
            memory = null;
            shared.writesFinished();
            lender.giveBack(batches);
        }
    }
}
