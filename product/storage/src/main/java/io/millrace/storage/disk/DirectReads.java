package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens files with {@code O_DIRECT}. */
final class DirectReads {
    /** An odd block behind the end of any segment. */
    private static final long PROBE_POSITION = (1L << 32) + BlockReader.BLOCK_BYTES;

    private static final ByteBuffer PROBE = BlockReader.alignedBuffer(BlockReader.BLOCK_BYTES);

    private DirectReads() {}

    /** Fails if the file system does not support that, or needs larger blocks than a {@link BlockReader} uses. */
    static FileChannel open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, directOption());
        try {
            channel.read(PROBE.slice(0, BlockReader.BLOCK_BYTES), PROBE_POSITION);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The JDK exports the option from {@code jdk.unsupported}, which a runtime may lack, and whose use by name the compiler warns of. */
    private static OpenOption directOption() throws IOException {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new IOException("this Java runtime has no direct I/O", e);
        }
    }
}
