package io.millrace.storage.disk;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads a range of a file. It neither moves nor closes the channel, and fails if the file ends within the range. */
public final class FileRangeInput extends InputStream {
    /** The JDK reads into the heap through a native buffer of the same size. */
    private static final int READ_BYTES_MAX = 256 << 10;

    private final FileChannel channel;
    private final long end;
    private long position;

    public FileRangeInput(FileChannel channel, long from, long end) {
        this.channel = channel;
        this.position = from;
        this.end = end;
    }

    @Override
    public int read() throws IOException {
        byte[] single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int at, int lengthMax) throws IOException {
        if (position == end) {
            return -1;
        }
        int length = (int) Math.min(Math.min(lengthMax, READ_BYTES_MAX), end - position);
        if (!Reads.fully(channel, ByteBuffer.wrap(into, at, length), position)) {
            throw new EOFException("The file ends before byte " + end);
        }
        position += length;
        return length;
    }
}
