package io.millrace.storage.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of a journal file that is written again from the start. It has the fields of {@link JournalFormatV1}, with these differences:
 *
 * <ul>
 *   <li>The version is 2.
 *   <li>The generation rises each time the file is written from the start.
 *   <li>A frame's checksum covers the generation, as a long, and then the entries. So frames of an earlier generation, which follow the last
 *       one of this generation, are invalid.
 * </ul>
 */
final class JournalFormatV2 {
    private static final short VERSION = 2;
    private static final int GENERATION = 6;

    private JournalFormatV2() {}

    static ByteBuffer head(long generation) {
        return JournalFormatV1.head(VERSION, generation);
    }

    static boolean isHead(ByteBuffer bytes) {
        return JournalFormatV1.isHead(bytes, VERSION);
    }

    static long generation(ByteBuffer head) {
        return head.getLong(GENERATION);
    }

    static int crc(long generation, ByteBuffer entries) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(generation).flip());
        crc.update(entries.duplicate());
        return (int) crc.getValue();
    }
}
