package io.millrace.replication.follower;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Tagged field (KIP-482) that a follower adds to each partition of its fetch request: the end of its durable records,
 * which are the only ones that the leader counts as replicated. The tag lies in a range that Kafka does not use.
 * Brokers that do not know it skip it.
 *
 * <pre>
 *   tag 10000
 *   0   8  durable offset, big-endian
 * </pre>
 */
public final class DurableOffsetField {
    private static final int TAG = 10_000;

    /** Value for a request without the field. */
    public static final long UNKNOWN = -1;

    private DurableOffsetField() {}

    static void add(FetchPartition partition, long durableOffset) {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(durableOffset).array();
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes));
    }

    /** Returns the durable offset, or {@link #UNKNOWN}. */
    public static long read(FetchPartition partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return ByteBuffer.wrap(field.data()).getLong();
            }
        }
        return UNKNOWN;
    }
}
