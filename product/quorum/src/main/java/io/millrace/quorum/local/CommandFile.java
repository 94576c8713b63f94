package io.millrace.quorum.local;

import io.millrace.system.OsError;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An open command file. Tests replace it to simulate disk failures. Used by the metadata log's thread only. */
interface CommandFile extends Closeable {
    /** Writes all remaining bytes of the buffer. */
    void append(ByteBuffer bytes) throws IOException;

    /** Returns when the new size is durable. */
    void truncate(long size) throws IOException;

    void flush() throws IOException;

    /** Opens a file for appending. */
    interface Opener {
        CommandFile open(Path file) throws IOException;
    }

    static CommandFile open(Path file) throws IOException {
        FileChannel channel = OsError.whenFilesCanBeOpened(
                () -> FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND));
        return new CommandFile() {
            @Override
            public void append(ByteBuffer bytes) throws IOException {
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }

            @Override
            public void truncate(long size) throws IOException {
                channel.truncate(size);
                channel.force(true);
            }

            @Override
            public void flush() throws IOException {
                channel.force(false);
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }
}
