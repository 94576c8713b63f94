package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.system.Crc32c;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code left-group}: this broker has left the Raft group, and starts without Ratis. It has the position of the files of Ratis, which
 * stay as they are. Big-endian.
 *
 * <pre>
 *  0  magic   8 bytes of ASCII, MRMETLFT
 *  8  format  int32, 1
 * 12  term    int64
 * 20  index   int64
 * 28  crc     int32: CRC32C of the bytes before it
 * </pre>
 */
public final class LeftGroupFile {
    private static final String FILE = "left-group";
    private static final long MAGIC = 0x4d524d45_544c4654L;
    private static final int FORMAT = 1;
    private static final int TERM_OFFSET = 12;
    private static final int INDEX_OFFSET = 20;
    private static final int CRC_OFFSET = 28;
    private static final int BYTES = 32;

    private LeftGroupFile() {}

    public static void write(Path directory, PeerPosition position) throws IOException {
        DurableFiles.createDirectory(directory);
        DurableFiles.write(directory.resolve(FILE), encode(position));
    }

    private static ByteBuffer encode(PeerPosition position) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putLong(MAGIC)
                .putInt(FORMAT)
                .putLong(position.term())
                .putLong(position.index());
        return bytes.putInt(Crc32c.of(bytes.slice(0, CRC_OFFSET))).flip();
    }

    /** Empty if there is no file. */
    public static Optional<PeerPosition> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.limit() == BYTES) {
            PeerPosition position = new PeerPosition(bytes.getLong(TERM_OFFSET), bytes.getLong(INDEX_OFFSET));
            if (bytes.equals(encode(position))) {
                return Optional.of(position);
            }
        }
        throw CorruptMetadataException.at(file, 0, "it is damaged. Delete it, and start the broker again");
    }

    /** Returns when the deletion is durable. */
    public static void delete(Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(FILE))) {
            DurableFiles.flush(directory);
        }
    }
}
