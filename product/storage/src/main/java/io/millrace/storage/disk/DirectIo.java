package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Opens files with {@code O_DIRECT}. Positions, sizes and buffers of their reads and writes must be aligned to blocks. */
public final class DirectIo {
    /** The size of a page and of the largest usual sector. */
    public static final int BLOCK_BYTES = 4096;

    /** An odd block behind the end of any file. */
    private static final long PROBE_POSITION = (1L << 32) + BLOCK_BYTES;

    private static final ByteBuffer PROBE = alignedBuffer(BLOCK_BYTES);

    private DirectIo() {}

    /** Allocates a buffer that starts at a block and has at least so many bytes. */
    public static ByteBuffer alignedBuffer(int bytes) {
        return ByteBuffer.allocateDirect(wholeBlocks(bytes) + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    }

    /** Rounds a size up to whole blocks. */
    public static int wholeBlocks(int bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** Fails if the file system does not support direct I/O, or needs larger blocks. The options must allow reading. */
    static FileChannel open(Path file, OpenOption... options) throws IOException {
        Set<OpenOption> direct = new HashSet<>(List.of(options));
        direct.add(directOption());
        FileChannel channel = FileChannel.open(file, direct);
        try {
            channel.read(PROBE.slice(0, BLOCK_BYTES), PROBE_POSITION);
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
