package io.millrace.storage.segment;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.disk.SharedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A sorted file of fixed-width entries. The newest entries of the active segment's index are only in memory until
 * {@link #writeTail}. After a crash, recovery adds the missing ones again. One thread adds entries, any thread looks them up.
 */
final class IndexFile {
    /** Reads the key of the entry that begins at a position of a buffer. */
    interface Key {
        long of(ByteBuffer entries, int at);
    }

    private static final int BLOCK_ENTRIES = 512;
    private static final int INITIAL_ENTRIES = 16;

    private final SharedFile file;
    private final int entrySize;
    private volatile @Nullable Tail tail;
    private volatile @Nullable KeyRange keyRange;

    /** The entries in memory, which follow those in the file. It is replaced, never shortened, so that readers can keep using it. */
    private static final class Tail {
        private final int inFile;
        private final ByteBuffer bytes;
        private volatile int count;

        Tail(int inFile, ByteBuffer bytes, int count) {
            this.inFile = inFile;
            this.bytes = bytes;
            this.count = count;
        }
    }

    /** Creates the index of a finished segment. The first lookup reads how many entries it has. */
    IndexFile(SharedFile file, int entrySize) {
        this.file = file;
        this.entrySize = entrySize;
    }

    SharedFile file() {
        return file;
    }

    /** Continues after this number of valid entries in the file. */
    void startAt(int entries) {
        tail = new Tail(entries, ByteBuffer.allocate(0), 0);
    }

    /** Number of entries in the file and in memory. */
    int entries() throws IOException {
        Tail t = tail;
        return t == null ? load().inFile : t.inFile + t.count;
    }

    /** Uses the complete entries of a file that may end within an entry after a crash. */
    void loadCompleteEntries() throws IOException {
        startAt(Math.toIntExact(file.using(FileChannel::size) / entrySize));
    }

    private Tail load() throws IOException {
        long size = file.using(FileChannel::size);
        if (size % entrySize != 0) {
            throw new CorruptIndexException(file.path());
        }
        Tail t = new Tail(Math.toIntExact(size / entrySize), ByteBuffer.allocate(0), 0);
        tail = t;
        return t;
    }

    private Tail loadedTail() throws IOException {
        Tail t = tail;
        return t == null ? load() : t;
    }

    /** Returns a buffer to write the next entry to, from its position on. {@link #publishEntry} then adds the entry. */
    ByteBuffer nextEntry() throws IOException {
        Tail t = loadedTail();
        if ((t.count + 1) * entrySize > t.bytes.capacity()) {
            int capacity = Math.max(INITIAL_ENTRIES * entrySize, t.bytes.capacity() * 2);
            ByteBuffer larger = ByteBuffer.allocate(capacity);
            larger.put(0, t.bytes, 0, t.count * entrySize);
            t = new Tail(t.inFile, larger, t.count);
            tail = t;
        }
        return t.bytes.position(t.count * entrySize);
    }

    /** Makes the entry of {@link #nextEntry} visible to readers. */
    void publishEntry() {
        Tail t = tail;
        if (t == null) {
            throw new IllegalStateException("publishEntry() needs an entry from nextEntry()");
        }
        int count = t.count + 1;
        t.count = count;
    }

    /** Number of entries that are not in the file yet. */
    int entriesInMemory() {
        Tail t = tail;
        return t == null ? 0 : t.count;
    }

    /** Size of the buffer for those entries. */
    int heapBytes() {
        Tail t = tail;
        return t == null ? 0 : t.bytes.capacity();
    }

    /** Creates an empty file. */
    void create(Disk disk) throws IOException {
        try (FileChannel channel = disk.openToWrite(file.path())) {
            channel.truncate(0);
        }
    }

    /** Flushes the file if it exists. It does not while it has no entries, or after its deletion. */
    void force(Disk disk) throws IOException {
        if (disk.exists(file.path())) {
            try (FileChannel channel = disk.openToWrite(file.path())) {
                channel.force(false);
            }
        }
    }

    /** Truncates the index to its first entries. */
    void truncateTo(Disk disk, int entries) throws IOException {
        if (disk.exists(file.path())) {
            try (FileChannel channel = disk.openToWrite(file.path())) {
                channel.truncate((long) entries * entrySize);
            }
        }
        startAt(entries);
    }

    /** Removes the newest entries, which must not be in the file yet. */
    void discardUnwritten(int entries) {
        Tail t = tail;
        if (t != null && t.inFile + t.count > entries) {
            int kept = entries - t.inFile;
            if (kept < 0) {
                throw new IllegalStateException(
                        "Cannot keep only " + entries + " entries: " + file.path() + " already has " + t.inFile);
            }
            ByteBuffer bytes = ByteBuffer.allocate(t.bytes.capacity());
            bytes.put(0, t.bytes, 0, kept * entrySize);
            tail = new Tail(t.inFile, bytes, kept);
        }
    }

    /** Writes the entries in memory to the file. */
    void writeTail(Disk disk) throws IOException {
        Tail t = tail;
        if (t == null || t.count == 0) {
            return;
        }
        try (FileChannel channel = disk.openToWrite(file.path())) {
            ByteBuffer bytes = t.bytes.duplicate().clear().limit(t.count * entrySize);
            long at = (long) t.inFile * entrySize;
            while (bytes.hasRemaining()) {
                channel.write(bytes, at + bytes.position());
            }
        }
        tail = new Tail(t.inFile + t.count, ByteBuffer.allocate(0), 0);
    }

    /** Returns the last entry whose key is at most {@code target}, null if there is none. */
    @Nullable
    ByteBuffer floor(long target, Key key) throws IOException {
        int index = floorIndex(target, key);
        return index < 0 ? null : entry(index);
    }

    /** Returns the index of the last entry whose key is at most {@code target}, -1 if there is none. */
    int floorIndex(long target, Key key) throws IOException {
        Tail t = loadedTail();
        int found = floorIn(t.bytes, t.count, target, key);
        if (found >= 0 || t.inFile == 0) {
            return t.inFile == 0 ? found : t.inFile + found;
        }
        int inFile = t.inFile;
        return file.using(channel -> floorInFile(channel, inFile, target, key));
    }

    /** Returns the entry with this index. */
    ByteBuffer entry(int index) throws IOException {
        Tail t = loadedTail();
        if (index >= t.inFile) {
            return t.bytes.slice((index - t.inFile) * entrySize, entrySize);
        }
        return file.using(channel -> read(channel, index, 1));
    }

    /** Starts with an interpolated index: keys grow almost evenly, so the first block usually has the entry. */
    private int floorInFile(FileChannel channel, int entries, long target, Key key) throws IOException {
        int low = 0;
        int high = entries;
        int estimate = high > BLOCK_ENTRIES ? interpolate(channel, entries, target, key) : 0;
        while (high - low > BLOCK_ENTRIES) {
            int first = Math.clamp(estimate - BLOCK_ENTRIES / 2, low, high - BLOCK_ENTRIES);
            ByteBuffer block = read(channel, first, BLOCK_ENTRIES);
            if (key.of(block, 0) > target) {
                high = first;
            } else if (key.of(block, (BLOCK_ENTRIES - 1) * entrySize) <= target) {
                low = first + BLOCK_ENTRIES - 1;
            } else {
                return first + floorIn(block, BLOCK_ENTRIES, target, key);
            }
            estimate = (low + high) >>> 1;
        }
        return low + floorIn(read(channel, low, high - low), high - low, target, key);
    }

    /** The first and the last entry of a file with this number of entries. */
    private record KeyRange(int entries, ByteBuffer first, ByteBuffer last) {}

    private int interpolate(FileChannel channel, int entries, long target, Key key) throws IOException {
        KeyRange range = keyRange;
        if (range == null || range.entries != entries) {
            range = new KeyRange(entries, read(channel, 0, 1), read(channel, entries - 1, 1));
            keyRange = range;
        }
        double first = key.of(range.first, 0);
        double last = key.of(range.last, 0);
        return first < last ? (int) Math.clamp((target - first) / (last - first) * entries, 0, entries) : entries / 2;
    }

    private int floorIn(ByteBuffer entries, int count, long target, Key key) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.of(entries, middle * entrySize) <= target) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    private ByteBuffer read(FileChannel channel, int first, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count * entrySize);
        boolean complete;
        try {
            complete = Reads.fully(channel, bytes, (long) first * entrySize);
        } catch (IOException e) {
            throw DiskFault.mayPass(e) ? e : new CorruptIndexException(file.path(), e);
        }
        if (!complete) {
            throw new CorruptIndexException(file.path());
        }
        return bytes.flip();
    }
}
