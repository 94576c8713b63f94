package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads a given number of bytes, where {@link FileChannel#read} may return fewer. */
public final class Reads {
    private Reads() {}

    /** Fills the buffer from a position of the file on. Returns false if the file ends before. */
    public static boolean fully(FileChannel channel, ByteBuffer into, long from) throws IOException {
        return fully(channel::read, into, from);
    }

    public static boolean fully(PositionalReader file, ByteBuffer into, long from) throws IOException {
        long at = from;
        while (into.hasRemaining()) {
            int read = file.read(into, at);
            if (read < 0) {
                return false;
            }
            at += read;
        }
        return true;
    }
}
