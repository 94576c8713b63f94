package io.millrace.storage.journal;

import io.millrace.storage.disk.DirectIo;
import java.nio.ByteBuffer;

/**
 * The format of a journal file that is written with direct I/O. It has the fields of {@link JournalFormatV2}, with these differences:
 *
 * <ul>
 *   <li>The version is 3.
 *   <li>The head and each frame are filled up with zeros to a multiple of 4 KB. So no write touches a block with acknowledged entries.
 *   <li>An entry with the position -1 and no batches discards all earlier entries of its log, also those in files of earlier generations.
 * </ul>
 */
final class JournalFormatV3 {
    static final int DISCARD_POSITION = -1;

    private static final short VERSION = 3;

    private JournalFormatV3() {}

    static ByteBuffer head(long generation) {
        return JournalFormatV1.head(VERSION, generation);
    }

    static boolean isHead(ByteBuffer bytes) {
        return JournalFormatV1.isHead(bytes, VERSION);
    }

    /** Returns the bytes that a head or a frame takes in the file. */
    static int padded(int bytes) {
        return DirectIo.wholeBlocks(bytes);
    }
}
