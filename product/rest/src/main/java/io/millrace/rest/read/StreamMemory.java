package io.millrace.rest.read;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Limits the events of all streams that their sockets have not taken yet. Pieces shrink while slow readers fill it. Safe for any thread. */
final class StreamMemory {
    /** A piece of this size always fits, so slow readers do not stop streams of small records. */
    static final int SMALL_BYTES = 4 << 10;

    private static final int PIECE_BYTES_MAX = 1 << 20;
    private static final int PIECES_MIN = 32;

    private final long bytesMax;
    private final Map<Object, Integer> pieces = new HashMap<>();
    private long bytes;

    StreamMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The size from which a piece takes no further event. */
    synchronized int pieceBytes() {
        return Math.clamp((bytesMax - bytes) / PIECES_MIN, SMALL_BYTES / 4, PIECE_BYTES_MAX);
    }

    synchronized boolean isFull() {
        return bytes >= bytesMax;
    }

    synchronized boolean tryHold(Object stream, int size) {
        if (size > SMALL_BYTES && isFull()) {
            return false;
        }
        pieces.merge(stream, size, Integer::sum);
        bytes += size;
        return true;
    }

    synchronized void release(Object stream) {
        bytes -= Objects.requireNonNullElse(pieces.remove(stream), 0);
    }
}
