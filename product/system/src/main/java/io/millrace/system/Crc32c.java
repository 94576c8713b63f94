package io.millrace.system;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes the CRC-32C checksums of files and objects. */
public final class Crc32c {
    private Crc32c() {}

    /** The checksum of the remaining bytes. Does not move the buffer's position. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    public static int of(byte[] bytes) {
        return of(ByteBuffer.wrap(bytes));
    }
}
