package io.millrace.quorum.local;

import io.millrace.system.Crc32c;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The header of every file in the metadata directory. Big-endian.
 *
 * <pre>
 *  0  magic          8 bytes of ASCII, different for each kind of file
 *  8  format         int32, 1
 * 12  image version  int64: of the image that a snapshot contains or that a command file continues;
 *                    in the cluster file, of the group's first image; otherwise 0
 * 20  crc            int32, CRC32C of bytes 0 to 19
 * 24  contents
 * </pre>
 */
final class FileHeader {
    static final int FORMAT = 1;

    static final int MAGIC_OFFSET = 0;
    static final int FORMAT_OFFSET = 8;
    static final int IMAGE_VERSION_OFFSET = 12;
    static final int CRC_OFFSET = 20;
    static final int BYTES = 24;

    /** The kinds of files and their magic. */
    enum Kind {
        COMMANDS("MRMETLOG"),
        SNAPSHOT("MRMETIMG"),
        IDENTITY("MRMETAID"),
        CLUSTER("MRMETACL"),
        CLEAN_SHUTDOWN("MRMETRUN"),
        LOG_DIRECTORIES("MRMETDIR");

        private final String magic;

        Kind(String magic) {
            this.magic = magic;
        }

        private long magicNumber() {
            return ByteBuffer.wrap(magic.getBytes(StandardCharsets.US_ASCII)).getLong();
        }
    }

    private FileHeader() {}

    static void write(ByteBuffer out, Kind kind, long imageVersion) {
        int start = out.position();
        out.putLong(kind.magicNumber()).putInt(FORMAT).putLong(imageVersion);
        out.putInt(crc(out, start, CRC_OFFSET));
    }

    /** Returns the image version, and moves the buffer's position behind the header. */
    static long read(ByteBuffer in, Kind kind, Path file) throws CorruptMetadataException {
        if (in.remaining() < BYTES) {
            throw CorruptMetadataException.at(
                    file, 0, "the file has only " + in.remaining() + " bytes, less than a header");
        }
        ByteBuffer header = in.slice(in.position(), BYTES);
        if (header.getLong(MAGIC_OFFSET) != kind.magicNumber()) {
            throw CorruptMetadataException.at(file, MAGIC_OFFSET, "the file does not start with " + kind.magic);
        }
        if (header.getInt(CRC_OFFSET) != crc(header, 0, CRC_OFFSET)) {
            throw CorruptMetadataException.at(file, CRC_OFFSET, "the header's checksum is wrong");
        }
        int format = header.getInt(FORMAT_OFFSET);
        if (format != FORMAT) {
            throw CorruptMetadataException.at(
                    file, FORMAT_OFFSET, "format " + format + " was written by a newer Millrace", true);
        }
        in.position(in.position() + BYTES);
        return header.getLong(IMAGE_VERSION_OFFSET);
    }

    /** CRC32C of a range of the buffer. Does not move the buffer's position. */
    static int crc(ByteBuffer buffer, int offset, int length) {
        return Crc32c.of(buffer.slice(offset, length));
    }
}
