package io.millrace.remote.restore;

import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * A range of bytes in an object.
 *
 * @param key relative to the URL of the store
 * @param crc CRC-32C of the bytes
 */
public record ObjectRange(String key, long position, int size, int crc) {
    private static final int READS_MAX = 3;

    /** Whether a listing has the object, and it is long enough. */
    public boolean isIn(Map<String, Long> objectSizes) {
        return position + size <= objectSizes.getOrDefault(key, 0L);
    }

    /**
     * Downloads the bytes. Tries again after a failure, since they may have been damaged on their way.
     *
     * @throws DamagedObjectException if the object is missing, or the checksum is wrong
     */
    public ByteBuffer read(ObjectStore store) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                return readOnce(store);
            } catch (IOException e) {
                if (reads == READS_MAX) {
                    throw e;
                }
            }
        }
    }

    private ByteBuffer readOnce(ObjectStore store) throws IOException {
        try (InputStream in = store.get(key, position, size)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(size));
            if (bytes.remaining() != size || Crc32c.of(bytes) != crc) {
                throw new DamagedObjectException(
                        key, "the checksum of the bytes from " + position + " on does not match");
            }
            return bytes;
        } catch (MissingObjectException e) {
            throw new DamagedObjectException(key, "it is missing");
        }
    }
}
