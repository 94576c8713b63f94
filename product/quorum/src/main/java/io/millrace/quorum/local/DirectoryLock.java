package io.millrace.quorum.local;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;

/** Locks the metadata directory against other processes. The operating system releases the lock when the process ends. */
public record DirectoryLock(FileChannel channel) implements Closeable {
    static DirectoryLock acquire(MetadataDirectory directory) throws IOException {
        FileChannel channel = FileChannel.open(directory.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!tryLock(channel)) {
            channel.close();
            throw new IOException(
                    "The metadata directory " + directory.path()
                            + " is in use by another process. Stop the broker that runs on this data directory, or choose another");
        }
        return new DirectoryLock(channel);
    }

    /** Locks the file until the channel is closed. Returns false if this or another process has locked it. */
    public static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
