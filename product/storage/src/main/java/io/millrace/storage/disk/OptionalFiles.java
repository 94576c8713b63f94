package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;

/** Writes files that a log can do without. They are not flushed. */
public final class OptionalFiles {
    private OptionalFiles() {}

    /** Writes a file. Without space the file is deleted, and the result is false. */
    public static boolean write(Disk disk, Path file, ByteBuffer contents) throws IOException {
        try (FileChannel channel = disk.openToWrite(file)) {
            channel.truncate(0);
            Utils.writeFully(channel, contents);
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
