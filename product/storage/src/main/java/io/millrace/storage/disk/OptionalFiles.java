package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;

/** Writes files that a log can do without. */
public final class OptionalFiles {
    private OptionalFiles() {}

    /** Writes a file, and does not flush it. Without space the file is deleted, and the result is false. */
    public static boolean write(Disk disk, Path file, ByteBuffer contents) throws IOException {
        return write(disk, file, contents, false);
    }

    /** As {@link #write(Disk, Path, ByteBuffer)}, but flushes the file and its name. */
    public static boolean writeDurably(Disk disk, Path directory, String name, ByteBuffer contents) throws IOException {
        boolean isWritten = write(disk, directory.resolve(name), contents, true);
        disk.syncDirectory(directory);
        return isWritten;
    }

    private static boolean write(Disk disk, Path file, ByteBuffer contents, boolean flushes) throws IOException {
        try (FileChannel channel = disk.openToWrite(file)) {
            channel.truncate(0);
            Utils.writeFully(channel, contents);
            if (flushes) {
                channel.force(true);
            }
            return true;
        } catch (IOException e) {
            if (!DiskFault.isDiskFull(e)) {
                throw e;
            }
        }
        disk.delete(file);
        return false;
    }
}
