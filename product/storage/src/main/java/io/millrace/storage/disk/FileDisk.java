package io.millrace.storage.disk;

import io.millrace.system.PosixFiles;
import io.millrace.system.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file system of the operating system. */
public final class FileDisk implements Disk {
    private static final Logger LOG = LoggerFactory.getLogger(FileDisk.class);

    /** One for each log directory and its journal. To find it, Java reads the table of all mounts. */
    private final Map<Path, FileStore> fileStores = new ConcurrentHashMap<>();

    @Override
    public FileChannel openToRead(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ);
    }

    @Override
    public FileChannel openUncached(Path file) throws IOException {
        return openUncachedIfPossible(file, StandardOpenOption.READ);
    }

    @Override
    public FileChannel openToWrite(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }

    @Override
    public FileChannel openToWriteUncached(Path file) throws IOException {
        return openUncachedIfPossible(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }

    private static FileChannel openUncachedIfPossible(Path file, StandardOpenOption... options) throws IOException {
        try {
            return DirectIo.open(file, options);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.trace("Cannot bypass the page cache for {}: {}", file, e.toString());
            return FileChannel.open(file, options);
        }
    }

    /** Java can flush a range only through a mapping. Its pages are never touched. */
    @Override
    public void forceRange(FileChannel file, long from, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            map(file, from, bytes, arena).ifPresent(MemorySegment::force);
        } catch (UncheckedIOException e) {
            throw new IOException("cannot flush " + bytes + " bytes at position " + from, e);
        }
    }

    private static Optional<MemorySegment> map(FileChannel file, long from, long bytes, Arena arena) {
        try {
            return Optional.of(file.map(FileChannel.MapMode.READ_WRITE, from, bytes, arena));
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot map a file, so it is flushed as a whole: {}", e.toString());
            return Optional.empty();
        }
    }

    @Override
    public void dropCached(Path file, long from, long bytes) {
        Optional<Libc> libc = LinkedLibc.ifReady();
        try {
            if (libc.isPresent()) {
                libc.get().dropCached(file, from, bytes);
            }
        } catch (IOException e) {
            LOG.debug("Cannot drop pages from the page cache, so Linux evicts them later: {}", e.toString());
        }
    }

    @Override
    public Optional<Preallocator> preallocator(Path directory) throws IOException {
        return LinuxPreallocator.of(
                System.getProperty("os.name"), fileStore(directory).type());
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, PrivateFiles.directory(directory));
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(directory)) {
            entries.forEach(entry -> names.add(String.valueOf(entry.getFileName())));
        }
        return names;
    }

    @Override
    public long size(Path file) throws IOException {
        return Files.size(file);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        PosixFiles.flush(directory);
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        return fileStore(directory).getTotalSpace();
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return fileStore(directory).getUsableSpace();
    }

    private FileStore fileStore(Path directory) throws IOException {
        FileStore store = fileStores.get(directory);
        if (store == null) {
            store = Files.getFileStore(directory);
            fileStores.put(directory, store);
        }
        return store;
    }

    @Override
    public AutoCloseable lock(Path file) throws IOException {
        FileChannel channel = openToWrite(file);
        try {
            if (tryLock(channel) == null) {
                throw new DirectoryInUseException(file);
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        return channel;
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }
}
