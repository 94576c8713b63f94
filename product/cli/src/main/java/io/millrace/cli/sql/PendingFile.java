package io.millrace.cli.sql;

import io.millrace.system.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** A hidden file beside an output file, which replaces it when it is complete. */
final class PendingFile implements AutoCloseable {
    private final Path target;
    private final Path path;

    PendingFile(Path file) throws IOException {
        boolean exists = Files.exists(file);
        target = exists ? file.toRealPath() : file.toAbsolutePath();
        path = Files.createTempFile(
                target.getParent(),
                ".millrace-",
                ".partial",
                PosixFilePermissions.asFileAttribute(
                        exists ? Files.getPosixFilePermissions(target) : PosixFilePermissions.fromString("rw-rw-rw-")));
    }

    Path path() {
        return path;
    }

    void complete() throws IOException {
        PosixFiles.flush(path);
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
    }
}
