package io.millrace.find.filter;

import io.millrace.formats.registry.SchemaId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The summary of the records in a range of offsets.
 *
 * @param endOffset exclusive
 * @param logBytes the size of its batches
 * @param keyStarts the {@linkplain Terms#startBit first bytes} of its keys
 * @param hasUnreadShortKeys some keys of eight bytes may have a schema that was not read
 * @param keySchemas the fingerprints of the schemas that have decoded its keys. Null if some keys were not decoded
 */
public record FilteredBlock(
        long startOffset,
        long endOffset,
        int logBytes,
        long oldestMs,
        long newestMs,
        TermFilter terms,
        long keyStarts,
        boolean hasUnreadShortKeys,
        @Nullable Map<SchemaId, Long> keySchemas) {
    /** The objects of a block, with its entry in the cache. */
    static final int OBJECT_BYTES = 160;

    private static final int SCHEMA_BYTES = 80;

    public long heapBytes() {
        return OBJECT_BYTES + terms.sizeInBytes() + (keySchemas == null ? 0 : (long) SCHEMA_BYTES * keySchemas.size());
    }
}
