package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a directory with its parents, and makes their names durable. */
public final class DirectoryCreation {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryCreation.class);

    private DirectoryCreation() {}

    /** Also flushes names that are there: a process that was killed may have left them in the page cache. */
    public static void create(Disk disk, Path directory) throws IOException {
        createAbsolute(disk, directory.toAbsolutePath());
    }

    private static void createAbsolute(Disk disk, Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent == null) {
            return;
        }
        createAbsolute(disk, parent);
        boolean existed = disk.isDirectory(directory);
        if (!existed) {
            disk.createDirectories(directory);
        }
        try {
            disk.syncDirectory(parent);
        } catch (IOException e) {
            if (!existed) {
                throw e;
            }
            // Directories of the system may be unreadable for the broker, or on a file system that cannot flush them.
            LOG.debug("{} cannot be flushed, so a power failure may remove {} if it is new", parent, directory, e);
        }
    }
}
