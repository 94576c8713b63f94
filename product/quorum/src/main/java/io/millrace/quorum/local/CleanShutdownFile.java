package io.millrace.quorum.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The file {@code run} in the metadata directory of a cluster member. The broker writes it when it has registered, and again after a clean
 * shutdown, so the next start knows how the last run ended.
 *
 * <pre>
 *  0  header       see {@link FileHeader}
 * 24  incarnation  2 x int64
 * 40  boot id      2 x int64
 * 56  clean        int8: 1 after a clean shutdown
 * 57  crc          int32: CRC32C of bytes 24 to 56
 * </pre>
 *
 * @param incarnation incarnation id that the broker registered with
 * @param boot boot id of the machine, zeros if unknown. A different one at the next start means that the machine went down in between
 * @param clean whether the broker shut down cleanly, with all its data on disk
 */
public record CleanShutdownFile(Uuid incarnation, Uuid boot, boolean clean) {
    private static final int BODY_OFFSET = FileHeader.BYTES;
    private static final int BODY_BYTES = 33;
    private static final int CRC_OFFSET = BODY_OFFSET + BODY_BYTES;
    private static final int BYTES = CRC_OFFSET + Integer.BYTES;
    private static final String NAME = "run";

    /** Empty if there is no file. A damaged file counts as an unclean shutdown of an unknown incarnation. */
    public static Optional<CleanShutdownFile> read(Path metaDirectory) throws IOException {
        Path file = metaDirectory.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.limit() != BYTES
                || bytes.getInt(CRC_OFFSET) != FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES)
                || bytes.getInt(FileHeader.CRC_OFFSET) != FileHeader.crc(bytes, 0, FileHeader.CRC_OFFSET)) {
            return Optional.of(new CleanShutdownFile(Uuid.ZERO_UUID, Uuid.ZERO_UUID, false));
        }
        FileHeader.read(bytes, FileHeader.Kind.CLEAN_SHUTDOWN, file);
        Uuid incarnation = new Uuid(bytes.getLong(), bytes.getLong());
        Uuid boot = new Uuid(bytes.getLong(), bytes.getLong());
        return Optional.of(new CleanShutdownFile(incarnation, boot, bytes.get() == 1));
    }

    /** Returns when the file is durable. */
    public void write(Path metaDirectory) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        FileHeader.write(bytes, FileHeader.Kind.CLEAN_SHUTDOWN, 0);
        bytes.putLong(incarnation.getMostSignificantBits()).putLong(incarnation.getLeastSignificantBits());
        bytes.putLong(boot.getMostSignificantBits()).putLong(boot.getLeastSignificantBits());
        bytes.put((byte) (clean ? 1 : 0));
        bytes.putInt(FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES));
        new MetadataDirectory(metaDirectory).replace(metaDirectory.resolve(NAME), bytes.flip());
    }

    /** Makes the next start count as the broker's first one. */
    public static void delete(Path metaDirectory) throws IOException {
        Files.deleteIfExists(metaDirectory.resolve(NAME));
    }

    /** Records that the current run ended with a clean shutdown. Does nothing if the broker never registered. */
    public static void markClean(Path metaDirectory) throws IOException {
        Optional<CleanShutdownFile> current = read(metaDirectory);
        if (current.isPresent()) {
            new CleanShutdownFile(current.get().incarnation, current.get().boot, true).write(metaDirectory);
        }
    }
}
