package io.millrace.quorum.ratis.peer;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A request or response between two peers, after the handshake. Big-endian.
 *
 * <pre>
 *  0  length  int32: bytes after this field
 *  4  kind    int8: 0 response, -1 failure (the body is the message in UTF-8), otherwise the type of the request
 *  5  id      int64: chosen by the requesting peer, repeated in the response
 * 13  body
 * </pre>
 */
final class Frame {
    static final byte RESPONSE = 0;
    static final byte FAILURE = -1;
    /** Larger than any request to append entries and any part of a snapshot. */
    static final int MAX_BYTES = 16 << 20;

    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES;

    private final byte kind;
    private final long id;
    private final byte[] body;

    Frame(byte kind, long id, byte[] body) {
        this.kind = kind;
        this.id = id;
        this.body = body;
    }

    byte kind() {
        return kind;
    }

    long id() {
        return id;
    }

    byte[] body() {
        return body;
    }

    /** Returns the length of a frame if it is valid. */
    static int checkLength(int length) throws IOException {
        if (length < HEADER_BYTES || length > MAX_BYTES) {
            throw new IOException("Invalid frame length: " + length);
        }
        return length;
    }

    static Frame read(DataInputStream in) throws IOException {
        int length = checkLength(in.readInt());
        byte kind = in.readByte();
        long id = in.readLong();
        byte[] body = new byte[length - HEADER_BYTES];
        in.readFully(body);
        return new Frame(kind, id, body);
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES + body.length)
                .putInt(HEADER_BYTES + body.length)
                .put(kind)
                .putLong(id)
                .put(body)
                .array();
    }
}
