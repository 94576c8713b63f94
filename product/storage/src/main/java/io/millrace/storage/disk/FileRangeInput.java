package io.millrace.storage.disk;

import io.millrace.system.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a range of a file. It neither moves nor closes the channel, and fails if the file ends within the range. */
public final class FileRangeInput extends BulkInputStream {
    /** The JDK reads into the heap through a native buffer of the same size. */
    private static final int READ_BYTES_MAX = 256 << 10;

    private final PositionalReader file;
    private final long end;
    private long position;

    public FileRangeInput(PositionalReader file, long from, long end) {
        this.file = file;
        this.position = from;
        this.end = end;
    }

    @Override
    public int read(byte[] into, int at, int lengthMax) throws IOException {
        if (position == end) {
            return -1;
        }
        int length = (int) Math.min(Math.min(lengthMax, READ_BYTES_MAX), end - position);
        if (!Reads.fully(file, ByteBuffer.wrap(into, at, length), position)) {
            throw new EOFException("The file ends before byte " + end);
        }
        position += length;
        return length;
    }
}
