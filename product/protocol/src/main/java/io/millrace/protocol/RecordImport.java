package io.millrace.protocol;

import java.nio.ByteBuffer;

/**
 * Millrace's extension of Produce that appends batches of another log at their own offsets.
 *
 * <p>A request with {@link #ACKS} may have several batches for each partition, also empty ones and transaction markers.
 * They must continue the log without a gap, or the result is OFFSET_OUT_OF_RANGE. So a repeated request cannot duplicate
 * records. The broker acknowledges them as with acks=all. A broker without the extension responds with
 * INVALID_REQUIRED_ACKS, whereas it would ignore a tagged field and append the records at other offsets.
 */
public final class RecordImport {
    /** Value of the field acks that marks an import. */
    public static final short ACKS = 0x4d49;

    /** The most offsets that the batches of one partition may cover in a request: they must fit into one segment. */
    public static final int OFFSETS_MAX = Integer.MAX_VALUE;

    /** The producer ids that a cluster assigns stay below this one. */
    public static final long FIRST_PRODUCER_ID = 1L << 48;

    private RecordImport() {}

    /**
     * Maps a producer id of the source to one that the target never assigns. Otherwise the target could drop a new
     * producer's batch as a duplicate of an imported one. Different ids stay different, also in a copy of a copy.
     */
    public static long importedProducerId(long sourceId) {
        return (sourceId + FIRST_PRODUCER_ID) & Long.MAX_VALUE;
    }

    public static boolean isImported(long producerId) {
        return producerId >= FIRST_PRODUCER_ID;
    }

    /** Counts the records of the complete batches between position and limit. */
    public static int recordCount(ByteBuffer batches) {
        int count = 0;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            count += RecordBatchFormat.recordCount(batches, at);
        }
        return count;
    }
}
