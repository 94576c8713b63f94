package io.millrace.remote.read;

import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.FileRangeInput;
import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, checks and deletes the files of the cache, one for each block. A file is never written twice: the kernel may
 * still be sending its pages when {@code sendfile} has returned. No failure here affects a log directory. Safe for any thread.
 */
public final class CacheFiles implements AutoCloseable {
    public static final String DIRECTORY = "remote-cache";

    private static final Logger LOG = LoggerFactory.getLogger(CacheFiles.class);

    /** Small enough to stay in the processor's cache between download, checksum and write. */
    private static final int CHUNK_BYTES = 128 << 10;

    private static final int IDLE_OPEN_FILES_MAX = 64;
    private static final int OPEN_FILES_MAX = 256;

    /** The cache leaves a twentieth of its disk to the logs, up to this size. That is more than their default reserve. */
    private static final long FREE_BYTES_MAX = 4L << 30;

    /** On an almost full disk, the cache takes up to half of the rest, up to this size. */
    private static final long SCARCE_BYTES_MAX = 32 << 20;

    private final Disk disk;
    private final List<Path> directories;
    private final long reserveBytes;
    private final OpenFiles openFiles;
    private final Queue<BlockFile> unused = new ConcurrentLinkedQueue<>();
    private final AtomicLong nextName = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile Path directory;
    private volatile long roomBytes = Long.MAX_VALUE;
    private boolean emptied;

    CacheFiles(ReadEnvironment.Space space) {
        this.disk = space.disk();
        this.directories =
                space.logDirs().stream().map(path -> path.resolve(DIRECTORY)).toList();
        this.reserveBytes = space.reserveBytes();
        this.directory = directories.getFirst();
        this.openFiles = new OpenFiles(disk, IDLE_OPEN_FILES_MAX);
    }

    /** The size up to which the disk lets the cache grow, as last measured. Does not block. */
    long roomBytes() {
        return roomBytes;
    }

    /** Whether so many files are being sent that further ones would take descriptors from appends and connections. Does not block. */
    boolean hasTooManyOpen() {
        return openFiles.count() >= OPEN_FILES_MAX;
    }

    /** Marks a file for {@link #deleteUnused}. Does not block. */
    void discard(BlockFile file) {
        unused.add(file);
    }

    /** Deletes the discarded files, and at the first call those of the broker's last run. */
    synchronized void deleteUnused() {
        if (!emptied) {
            emptied = true;
            directories.forEach(this::empty);
        }
        for (BlockFile file = unused.poll(); file != null; file = unused.poll()) {
            delete(file.file().path());
            bytes.addAndGet(-file.location().size());
            file.file().retire();
        }
    }

    private void empty(Path cache) {
        try {
            if (disk.isDirectory(cache)) {
                disk.list(cache).forEach(name -> delete(cache.resolve(name)));
            }
        } catch (IOException e) {
            LOG.warn("Cannot empty the cache {}: {}. Delete its files by hand", cache, e.toString());
        }
    }

    private void delete(Path file) {
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.warn("Cannot delete {} from the cache: {}. The next start tries again", file, e.toString());
        }
    }

    void measureRoom() {
        Path measured = directory;
        try {
            long available = bytes.get() + disk.usableBytes(measured);
            long free = reserveBytes + Math.min(FREE_BYTES_MAX, disk.totalBytes(measured) / 20);
            roomBytes = Math.max(available - free, Math.min(SCARCE_BYTES_MAX, available / 2));
        } catch (IOException e) {
            LOG.debug("Cannot measure the free space of {}", measured, e);
        }
    }

    /**
     * Downloads a block into a new file.
     *
     * @throws DamagedObjectException if the bytes are not those that were uploaded
     */
    BlockFile download(ObjectStore store, BlockLocation block) throws IOException {
        deleteUnused();
        Path path = directory.resolve(nextName.getAndIncrement() + ".block");
        BlockLocation.Bytes range = block.bytes();
        BatchTable batches = new BatchTable(block.size());
        bytes.addAndGet(block.size());
        try (FileChannel out = create(path);
                InputStream in = store.get(range.key(), range.position(), range.size())) {
            boolean matches = matches(in, range, (chunk, length) -> {
                batches.add(chunk, length);
                write(path, out, ByteBuffer.wrap(chunk, 0, length));
            });
            if (!matches || !batches.hasWholeBatches()) {
                throw new DamagedObjectException(
                        range.key(),
                        "the " + range.size() + " bytes at position " + range.position() + ", with offsets "
                                + block.baseOffset() + " to " + (block.endOffset() - 1)
                                + ", do not match their checksum");
            }
        } catch (IOException | RuntimeException e) {
            delete(path);
            bytes.addAndGet(-block.size());
            throw e;
        }
        measureRoom();
        return new BlockFile(block, openFiles.file(path), batches);
    }

    private FileChannel create(Path file) throws IOException {
        Path cache = file.resolveSibling("");
        try {
            // A log directory that has gone must not come back as an empty one.
            if (!disk.isDirectory(cache) && disk.isDirectory(cache.resolveSibling(""))) {
                disk.createDirectories(cache);
            }
            return disk.openToWrite(file);
        } catch (IOException e) {
            throw cannotWrite(file, e);
        }
    }

    private void write(Path file, FileChannel out, ByteBuffer chunk) throws IOException {
        try {
            Utils.writeFully(out, chunk);
        } catch (IOException e) {
            throw cannotWrite(file, e);
        }
    }

    /** Lets the next download use another log directory, and make room first if the disk is full. */
    private IOException cannotWrite(Path file, IOException cause) {
        Path cache = file.resolveSibling("");
        directory = directories.get((directories.indexOf(cache) + 1) % directories.size());
        if (DiskFault.isDiskFull(cause)) {
            roomBytes = 0;
        }
        return new IOException(
                "Cannot write to the cache " + cache + ": " + cause + ". Check the disk and its free space", cause);
    }

    /** Reads a file again, which also brings it into the page cache. Returns whether it still matches its checksum. */
    boolean isIntact(BlockFile block) {
        BlockLocation.Bytes range = block.location().bytes();
        try {
            return block.file()
                    .using(channel -> matches(new FileRangeInput(channel::read, 0, range.size()), range, (_, _) -> {}));
        } catch (IOException e) {
            LOG.debug("Cannot read {}", block.file().path(), e);
            return false;
        }
    }

    private interface ChunkConsumer {
        void accept(byte[] chunk, int length) throws IOException;
    }

    private static boolean matches(InputStream in, BlockLocation.Bytes range, ChunkConsumer chunks) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] chunk = new byte[Math.min(CHUNK_BYTES, range.size())];
        for (int left = range.size(); left > 0; left -= chunk.length) {
            int length = Math.min(left, chunk.length);
            if (in.readNBytes(chunk, 0, length) < length) {
                return false;
            }
            crc.update(chunk, 0, length);
            chunks.accept(chunk, length);
        }
        return (int) crc.getValue() == range.crc();
    }

    @Override
    public void close() {
        openFiles.close();
    }
}
