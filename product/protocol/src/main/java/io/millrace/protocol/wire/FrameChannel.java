package io.millrace.protocol.wire;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A blocking transport for the frames of a client. */
public interface FrameChannel extends Closeable {
    /** Sends a frame that includes its size field. The caller may change the bytes afterwards. */
    void send(ByteBuffer frame) throws IOException;

    /** Returns the next frame without its size field. It is valid until the next call. */
    ByteBuffer receive() throws IOException;

    /** Returns a buffer of at least this size that starts at a cache line, as those of the broker do. */
    static ByteBuffer receiveBuffer(int bytes) {
        int cacheLineBytes = 64;
        return ByteBuffer.allocateDirect(bytes + 2 * cacheLineBytes).alignedSlice(cacheLineBytes);
    }
}
