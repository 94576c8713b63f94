package io.millrace.storage.segment;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.disk.Writes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The aborted transactions whose markers are in one segment, sorted by the offsets of the markers. Uses Kafka's format, big-endian.
 * Without such transactions there is no file.
 *
 * <pre>
 *  0  2  version (0)
 *  2  8  producer id
 * 10  8  offset of the transaction's first record
 * 18  8  offset of its marker
 * 26  8  last stable offset after the marker
 * </pre>
 *
 * The thread that appends adds entries. The flusher thread flushes them with the segment's batches. Any thread reads. The file is open for
 * writing only during a call, because one transaction can abort in more partitions than the process may have open files.
 */
public final class TransactionIndex {
    /** No index has this {@link #checksum}. */
    public static final long UNKNOWN_CHECKSUM = -1;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionIndex.class);
    private static final short VERSION = 0;
    private static final int PRODUCER_ID = 2;
    private static final int FIRST_OFFSET = 10;
    private static final int LAST_OFFSET = 18;
    private static final int LAST_STABLE_OFFSET = 26;
    private static final int ENTRY = 34;
    private static final int CHUNK_ENTRIES = 240;

    private volatile SharedFile file;
    private volatile int entries;
    private volatile long checksum;
    private volatile boolean dirty;
    private volatile boolean created;

    TransactionIndex(SharedFile file) {
        this.file = file;
    }

    SharedFile file() {
        return file;
    }

    public boolean isEmpty() {
        return entries == 0;
    }

    /** The sum of the CRC-32C of each entry, as it was written or loaded. Kafka's format has no room for it, so other files keep it. */
    public long checksum() {
        return checksum;
    }

    /** Returns the {@link #checksum} of the entries with markers before an offset. Reads the others. Called by the thread that appends. */
    public long checksumBefore(long offset) throws IOException {
        return checksum - checksumFrom(firstAtOrBehind(offset));
    }

    private long checksumFrom(int index) throws IOException {
        long sum = 0;
        for (int from = index; from < entries; from += CHUNK_ENTRIES) {
            sum += checksumOf(read(from));
        }
        return sum;
    }

    private static long checksumOf(ByteBuffer chunk) {
        long sum = 0;
        CRC32C crc = new CRC32C();
        for (int at = 0; at < chunk.limit(); at += ENTRY) {
            crc.reset();
            crc.update(chunk.array(), chunk.arrayOffset() + at, ENTRY);
            sum += crc.getValue();
        }
        return sum;
    }

    /** Ignores the entries of a damaged file. Called before the log is open. */
    public void discard() {
        entries = 0;
        checksum = 0;
    }

    /** Continues with the entries of an existing file. Returns false if it is damaged. The index is then empty. */
    public boolean resume(Disk disk) throws IOException {
        if (!disk.exists(file.path())) {
            return true;
        }
        long size = disk.size(file.path());
        entries = (int) (size / ENTRY);
        if (size % ENTRY == 0 && isReadableAndValid()) {
            return true;
        }
        discard();
        return false;
    }

    private boolean isReadableAndValid() throws IOException {
        try {
            return isValid();
        } catch (IOException e) {
            if (DiskFault.mayPass(e)) {
                throw e;
            }
            return false; // if the disk has failed, so will the rebuild
        }
    }

    private boolean isValid() throws IOException {
        long last = -1;
        long sum = 0;
        for (int from = 0; from < entries; from += CHUNK_ENTRIES) {
            ByteBuffer chunk = read(from);
            sum += checksumOf(chunk);
            for (int at = 0; at < chunk.limit(); at += ENTRY) {
                AbortedRecords entry = entry(chunk, at);
                if (chunk.getShort(at) != VERSION || !entry.isValid() || entry.lastOffset() <= last) {
                    return false;
                }
                last = entry.lastOffset();
            }
        }
        checksum = sum;
        return true;
    }

    /** Removes the transactions whose markers are at or behind an offset. */
    public void truncateTo(Disk disk, long offset) throws IOException {
        int kept = firstAtOrBehind(offset);
        if (kept == entries && (kept > 0 || !disk.exists(file.path()))) {
            return;
        }
        long remaining = checksum - checksumFrom(kept);
        checksum = remaining;
        entries = kept;
        try (FileChannel opened = disk.openToWrite(file.path())) {
            opened.truncate((long) kept * ENTRY);
            opened.force(true);
        }
    }

    /** Adds transactions whose markers are behind those of all entries. After a failure, the file needs {@link #removeFailedEntries}. */
    public void add(Disk disk, List<AbortedRecords> transactions) throws IOException {
        if (transactions.isEmpty()) {
            return;
        }
        int before = entries;
        ByteBuffer bytes = bytes(transactions);
        try (FileChannel open = disk.openToWrite(file.path())) {
            if (before == 0) {
                created = true;
            }
            Writes.fully(open, new ByteBuffer[] {bytes}, 1, (long) before * ENTRY);
        }
        dirty = true;
        long sum = checksum + checksumOf(bytes);
        checksum = sum;
        entries = before + transactions.size();
    }

    /** Replaces all entries of a finished segment's index. A concurrent reader can fail, or still get the old entries. */
    public synchronized void replace(List<AbortedRecords> all) throws IOException {
        ByteBuffer contents = bytes(all);
        file = file.replaceBy(contents);
        entries = all.size();
        checksum = checksumOf(contents);
    }

    /** Closes the file when its last reader is done. It is not replaced after this call. */
    synchronized void retire() {
        file.retire();
    }

    /** Removes what a failed {@link #add} has written, and flushes. Called by the thread that appends. */
    void removeFailedEntries(Disk disk) throws IOException {
        int size = entries * ENTRY;
        if (disk.exists(file.path()) && disk.size(file.path()) > size) {
            try (FileChannel open = disk.openToWrite(file.path())) {
                SegmentRecovery.truncateDurably(open, size);
            }
        }
    }

    private static ByteBuffer bytes(List<AbortedRecords> transactions) {
        ByteBuffer bytes = ByteBuffer.allocate(transactions.size() * ENTRY);
        for (AbortedRecords transaction : transactions) {
            bytes.putShort(VERSION)
                    .putLong(transaction.producerId())
                    .putLong(transaction.firstOffset())
                    .putLong(transaction.lastOffset())
                    .putLong(transaction.lastStableOffset());
        }
        return bytes.flip();
    }

    /** Flushes the entries that were added before the call. If Linux has forgotten a failed write-back, the {@link #checksum} shows the damage. */
    public void force(Disk disk) throws IOException {
        if (!dirty) {
            return;
        }
        dirty = false;
        try (FileChannel open = disk.openToRead(file.path())) {
            open.force(false);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted before it was flushed", file.path(), e);
        }
    }

    /** Whether the file was created since the last call. The caller then has to flush the directory. */
    public boolean takeNewName() {
        boolean wasCreated = created;
        if (wasCreated) {
            created = false;
        }
        return wasCreated;
    }

    /**
     * Collects the transactions with records in a range of offsets.
     *
     * @param into receives them, in the order of their markers
     * @return whether the search is complete: no marker in a later segment belongs to a transaction with records in the range
     */
    public boolean collect(long from, long to, List<AbortedRecords> into) throws IOException {
        int count = entries;
        for (int index = firstAtOrBehind(from); index < count; index += CHUNK_ENTRIES) {
            ByteBuffer chunk = read(index);
            for (int at = 0; at < chunk.limit(); at += ENTRY) {
                AbortedRecords entry = entry(chunk, at);
                if (entry.firstOffset() < to) {
                    into.add(entry);
                }
                if (entry.lastStableOffset() >= to) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether all entries can be read. */
    public boolean isReadable() {
        try {
            for (int from = 0; from < entries; from += CHUNK_ENTRIES) {
                read(from);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns all entries. */
    public List<AbortedRecords> all() throws IOException {
        List<AbortedRecords> all = new ArrayList<>();
        collect(0, Long.MAX_VALUE, all);
        return all;
    }

    /** Index of the first entry whose marker is at or behind an offset. */
    private int firstAtOrBehind(long offset) throws IOException {
        int count = entries;
        if (count == 0) {
            return 0;
        }
        return file.using(open -> {
            ByteBuffer entry = ByteBuffer.allocate(ENTRY);
            int low = 0;
            int high = count;
            while (low < high) {
                int middle = (low + high) >>> 1;
                readFully(open, entry.clear(), middle);
                if (entry.getLong(LAST_OFFSET) < offset) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        });
    }

    private ByteBuffer read(int index) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_ENTRIES, entries - index) * ENTRY);
        file.using(open -> {
            readFully(open, chunk, index);
            return chunk;
        });
        return chunk.flip();
    }

    private void readFully(FileChannel open, ByteBuffer into, int index) throws IOException {
        if (!Reads.fully(open, into, (long) index * ENTRY)) {
            throw new IOException(file.path() + " is too short for its " + entries + " entries");
        }
    }

    private static AbortedRecords entry(ByteBuffer bytes, int at) {
        return new AbortedRecords(
                bytes.getLong(at + PRODUCER_ID),
                bytes.getLong(at + FIRST_OFFSET),
                bytes.getLong(at + LAST_OFFSET),
                bytes.getLong(at + LAST_STABLE_OFFSET));
    }
}
