package io.millrace.cli.bench;

import java.nio.ByteBuffer;

/** The time at which a record was due to be sent, in the first bytes of its value. Only the process that sent it can use it. */
final class SentTime {
    static final int BYTES = Long.BYTES;

    private SentTime() {}

    static void write(byte[] value, long nanos) {
        ByteBuffer.wrap(value).putLong(0, nanos);
    }

    static long read(byte[] value) {
        return ByteBuffer.wrap(value).getLong(0);
    }
}
