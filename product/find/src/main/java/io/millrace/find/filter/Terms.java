package io.millrace.find.filter;

import io.millrace.find.match.TraceHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Hashes keys and trace ids to the terms of a filter. The terms are never stored, so the function may change. */
final class Terms {
    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    /** Turns the upper-case hex digits in eight bytes into lower case. */
    private static final long LOWER_CASE = 0x2020_2020_2020_2020L;

    private Terms() {}

    static long ofKey(ByteBuffer bytes, int at, int length) {
        long hash = length;
        int end = at + length;
        int next = at;
        for (; end - next >= Long.BYTES; next += Long.BYTES) {
            hash = mix(hash, bytes.getLong(next));
        }
        long rest = 0;
        for (; next < end; next++) {
            rest = (rest << Byte.SIZE) | (bytes.get(next) & 0xff);
        }
        return mix(mix(hash, rest), length);
    }

    static long ofKey(ByteBuffer key) {
        return ofKey(key, key.position(), key.remaining());
    }

    static long ofTrace(ByteBuffer bytes, int at) {
        long hash = -1;
        for (int i = 0; i < TraceHeader.ID_BYTES; i += Long.BYTES) {
            hash = mix(hash, bytes.getLong(at + i) | LOWER_CASE);
        }
        return mix(hash, 0);
    }

    static long ofTrace(String id) {
        return ofTrace(ByteBuffer.wrap(id.getBytes(StandardCharsets.ISO_8859_1)), 0);
    }

    /**
     * Returns one of 64 bits for the first byte of a key. A search tries several forms of a key, and each try of a Bloom filter can be a false
     * positive. The forms start differently, so these bits leave one try for most blocks.
     */
    static long startBit(ByteBuffer bytes, int at, int length) {
        return length == 0 ? 1 : 1L << ((bytes.get(at) & 0xff) >> 2);
    }

    private static long mix(long hash, long word) {
        long product = (hash ^ word) * MULTIPLIER;
        return (product ^ (product >>> Integer.SIZE)) * MULTIPLIER + (product >>> 29);
    }
}
