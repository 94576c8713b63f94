package io.millrace.storage.disk;

import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * A kind of small file with a checksum, which is read and replaced as a whole.
 *
 * <pre>
 *  0  4  magic
 *  4  2  version
 *  6  4  CRC-32C of the contents
 * 10     contents
 * </pre>
 *
 * New contents are written to a temporary file, which is flushed and then renamed. A crash leaves either the old or the new contents.
 *
 * @param magic identifies the kind of file
 * @param version version of the contents' format
 */
public record CheckedFile(int magic, short version) {
    private static final int VERSION = 4;
    private static final int CRC = 6;
    private static final int CONTENTS = 10;

    /** Replaces the file durably. */
    public void write(Disk disk, Path file, ByteBuffer contents) throws IOException {
        replace(disk, file, bytes(contents));
    }

    /** Returns the bytes of a file with these contents. */
    public ByteBuffer bytes(ByteBuffer contents) {
        ByteBuffer bytes = ByteBuffer.allocate(CONTENTS + contents.remaining());
        bytes.putInt(magic).putShort(version).putInt(Crc32c.of(contents)).put(contents.duplicate());
        return bytes.flip();
    }

    /**
     * Reads the contents.
     *
     * @return empty if the file does not exist
     * @throws CorruptFileException if the file is damaged, or of another kind or version
     */
    public Optional<ByteBuffer> read(Disk disk, Path file) throws IOException {
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer bytes = readAll(disk, file);
        if (bytes.limit() < CONTENTS || bytes.getInt(0) != magic) {
            throw new CorruptFileException(file, "its first bytes are wrong");
        }
        if (bytes.getShort(VERSION) != version) {
            throw new CorruptFileException(
                    file, "its format version is " + bytes.getShort(VERSION) + " instead of " + version);
        }
        ByteBuffer contents = bytes.slice(CONTENTS, bytes.limit() - CONTENTS);
        if (Crc32c.of(contents) != bytes.getInt(CRC)) {
            throw new CorruptFileException(file, "its checksum does not match");
        }
        return Optional.of(contents);
    }

    /** Replaces any file by these bytes, durably and atomically. */
    public static void replace(Disk disk, Path file, ByteBuffer bytes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = disk.openToWrite(temporary)) {
            channel.truncate(0);
            Utils.writeFully(channel, bytes);
            channel.force(true);
        }
        disk.rename(temporary, file);
        Path parent = file.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    /** Reads a small file into memory. */
    public static ByteBuffer readAll(Disk disk, Path file) throws IOException {
        try (FileChannel channel = disk.openToRead(file)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(channel.size()));
            if (!Reads.fully(channel, bytes, 0)) {
                throw new CorruptFileException(file, "another process truncated it while it was read");
            }
            return bytes.flip();
        }
    }
}
