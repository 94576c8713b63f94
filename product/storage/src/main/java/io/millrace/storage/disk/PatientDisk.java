package io.millrace.storage.disk;

import io.millrace.system.OsError;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A disk for background threads. If the process has too many open files, they wait until they can open theirs. Requests are rejected
 * instead of waiting.
 */
public record PatientDisk(Disk disk) implements Disk {
    @Override
    public FileChannel openToRead(Path file) throws IOException {
        return OsError.whenFilesCanBeOpened(() -> disk.openToRead(file));
    }

    @Override
    public FileChannel openUncached(Path file) throws IOException {
        return OsError.whenFilesCanBeOpened(() -> disk.openUncached(file));
    }

    @Override
    public FileChannel openToWrite(Path file) throws IOException {
        return OsError.whenFilesCanBeOpened(() -> disk.openToWrite(file));
    }

    @Override
    public FileChannel openToWriteUncached(Path file) throws IOException {
        return OsError.whenFilesCanBeOpened(() -> disk.openToWriteUncached(file));
    }

    @Override
    public void forceRange(FileChannel file, long from, long bytes) throws IOException {
        disk.forceRange(file, from, bytes);
    }

    @Override
    public void dropCached(Path file, long from, long bytes) {
        disk.dropCached(file, from, bytes);
    }

    @Override
    public Optional<Preallocator> preallocator(Path directory) throws IOException {
        return disk.preallocator(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return OsError.whenFilesCanBeOpened(() -> disk.list(directory));
    }

    @Override
    public long size(Path file) throws IOException {
        return disk.size(file);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return disk.lastModifiedMs(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        OsError.whenFilesCanBeOpened(() -> {
            disk.syncDirectory(directory);
            return directory;
        });
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        return disk.totalBytes(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return disk.usableBytes(directory);
    }

    @Override
    public AutoCloseable lock(Path file) throws IOException {
        return disk.lock(file);
    }
}
