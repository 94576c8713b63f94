package io.millrace.remote.restore;

import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;

/**
 * Overwrites the unused bytes of a pack with zeros. The chunks in use keep their key, position and contents. So no point changes, and a
 * repeated or late write does no harm.
 */
public final class PackErasure {
    private PackErasure() {}

    /**
     * Sends no request if the chunks fill the pack, and writes only if a byte changes. Blocks.
     *
     * @param chunks all chunks of the pack that a kept point refers to
     * @throws DamagedObjectException if one of them is damaged. The pack stays as it is
     */
    public static void eraseUnused(ObjectStore store, String key, long sizeInBytes, Set<ObjectRange> chunks)
            throws IOException {
        if (PointFormatV1.PACK_HEADER_BYTES
                        + chunks.stream().mapToLong(ObjectRange::size).sum()
                == sizeInBytes) {
            return;
        }
        byte[] pack;
        try (InputStream in = store.get(key, 0, sizeInBytes)) {
            pack = in.readAllBytes();
        }
        if (pack.length != sizeInBytes) {
            throw new IOException(
                    store.url() + " has returned " + pack.length + " of the " + sizeInBytes + " bytes of " + key);
        }
        if (!chunks.stream().allMatch(chunk -> chunk.isIn(Map.of(key, sizeInBytes)))) {
            throw new DamagedObjectException(key, "it has only " + sizeInBytes + " bytes");
        }
        ByteBuffer erased = ByteBuffer.allocate(pack.length)
                .putInt(PointFormatV1.PACK_MAGIC)
                .putInt(PointFormatV1.VERSION);
        for (ObjectRange chunk : chunks) {
            int position = Math.toIntExact(chunk.position());
            ByteBuffer bytes = ByteBuffer.wrap(pack, position, chunk.size());
            // Damage on the way must not replace the intact bytes in the store.
            erased.position(position).put(Crc32c.of(bytes) == chunk.crc() ? bytes : chunk.read(store));
        }
        if (!Arrays.equals(pack, erased.array())) {
            store.put(key, erased.array());
        }
    }
}
