package io.millrace.storage.journal;

import io.millrace.storage.disk.DirectIo;
import java.nio.ByteBuffer;

/**
 * The format of a journal file that is written with direct I/O. It has the frames and entries of {@link JournalFormatV2}, with these differences:
 *
 * <ul>
 *   <li>The head and each frame are filled up with zeros to a multiple of 4 KB. So no write touches a block with acknowledged entries, and a
 *       reader finds the frames behind a damaged one.
 *   <li>A frame's checksum covers a random salt instead of the generation. So no producer can send bytes that later pass for a frame.
 *   <li>An entry with the position -1 and no batches discards all earlier entries of its log, also those in files of earlier generations.
 * </ul>
 *
 * Releases up to 1.1.0 delete a file of an unknown version, with the records in it. So the head looks like that of version 2 with one frame, whose
 * entry makes them fail to start:
 *
 * <pre>
 *  0  18  head of version 2
 * 18   4  bytes of the entry, 46
 * 22   4  checksum of the entry as in version 2
 * 26   8  salt
 * 34  32  zeros
 * 66   2  -3, the negative version, in the place of the length of a name
 * 68   4  zeros
 * </pre>
 */
final class JournalFormatV3 {
    static final int DISCARD_POSITION = -1;
    static final int HEAD_BYTES = 72;

    private static final int ENTRY = JournalFormatV1.HEAD_BYTES + JournalFormatV1.FRAME_HEAD_BYTES;
    private static final int NEGATIVE_VERSION = 66;
    private static final short VERSION = 3;

    private JournalFormatV3() {}

    static ByteBuffer head(long generation, long salt) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES)
                .put(JournalFormatV2.head(generation))
                .putInt(HEAD_BYTES - ENTRY)
                .putLong(ENTRY, salt)
                .putShort(NEGATIVE_VERSION, (short) -VERSION);
        return head.putInt(JournalFormatV2.crc(generation, head.slice(ENTRY, HEAD_BYTES - ENTRY)))
                .clear();
    }

    /** Whether the first bytes of a file are meant as such a head. They may be damaged. */
    static boolean hasVersion(ByteBuffer bytes) {
        return bytes.limit() >= HEAD_BYTES && bytes.getShort(NEGATIVE_VERSION) == -VERSION;
    }

    static boolean isHead(ByteBuffer bytes) {
        return hasVersion(bytes)
                && bytes.slice(0, HEAD_BYTES).equals(head(JournalFormatV2.generation(bytes), salt(bytes)));
    }

    static long salt(ByteBuffer head) {
        return head.getLong(ENTRY);
    }

    /** Returns the bytes that a head or a frame takes in the file. */
    static int padded(int bytes) {
        return DirectIo.wholeBlocks(bytes);
    }
}
