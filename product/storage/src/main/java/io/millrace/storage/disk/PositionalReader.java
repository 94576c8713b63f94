package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads at a position of a file, as a file channel or a {@link BlockReader} does. */
@FunctionalInterface
public interface PositionalReader {
    /** Returns the number of bytes read, or -1 at the end of the file. */
    int read(ByteBuffer into, long from) throws IOException;
}
