package io.millrace.sql.spill;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The temporary files that the open windows share, since a backlog can open more windows than a process may have files. A file is closed with its last
 * chunk. It has no name, so it also vanishes after a kill.
 */
public final class SpillFiles {
    private static final long FILE_BYTES = 256 << 20;

    private final Path directory;
    private final Map<FileChannel, Integer> chunks = new HashMap<>();
    private @Nullable FileChannel newest;

    public SpillFiles(Path directory) {
        this.directory = directory;
    }

    public Path directory() {
        return directory;
    }

    /** Returns the file to which the caller appends one chunk. */
    public FileChannel acquire() throws IOException {
        FileChannel file = newest;
        if (file == null || !file.isOpen() || file.position() >= FILE_BYTES) {
            file = FileChannel.open(
                    Files.createTempFile(directory, "millrace-window", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            newest = file;
        }
        chunks.merge(file, 1, Integer::sum);
        return file;
    }

    public void release(FileChannel file) {
        if (chunks.computeIfPresent(file, (_, count) -> count == 1 ? null : count - 1) == null) {
            Utils.closeQuietly(file, "file of windows");
        }
    }
}
