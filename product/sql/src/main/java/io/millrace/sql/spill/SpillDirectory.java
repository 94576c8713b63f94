package io.millrace.sql.spill;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A private directory for data that exceeds the memory limit. A lock shows that it is in use, so that the next command can delete that of a killed one. */
public final class SpillDirectory implements AutoCloseable {
    private static final String PREFIX = "millrace-sql-";
    private static final String LOCK = "spill.lock";

    private final Path path;
    private final FileChannel lock;

    public SpillDirectory(Path parent) throws IOException {
        String ownPrefix = PREFIX + ProcessHandle.current().pid() + '-';
        path = Files.createTempDirectory(parent, ownPrefix);
        Path unlocked = path.resolve(LOCK + ".new");
        lock = FileChannel.open(unlocked, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        lock.lock();
        Files.move(unlocked, path.resolve(LOCK));
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + '*')) {
            for (Path other : all) {
                if (!other.getFileName().toString().startsWith(ownPrefix)) {
                    deleteIfAbandoned(other);
                }
            }
        }
    }

    public Path path() {
        return path;
    }

    private void deleteIfAbandoned(Path other) {
        try {
            if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))) {
                try (FileChannel file = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
                    if (file.tryLock() != null) {
                        MoreFiles.deleteRecursively(other, RecursiveDeleteOption.ALLOW_INSECURE);
                    }
                }
            }
        } catch (IOException e) {
            // Another command is creating or deleting it.
            System.getLogger(SpillDirectory.class.getName()).log(System.Logger.Level.DEBUG, "Keeping " + other, e);
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (Files.exists(path)) {
                MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        }
    }
}
