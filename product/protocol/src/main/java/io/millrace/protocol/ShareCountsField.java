package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Tagged field (KIP-482) of DescribeShareGroupOffsets that counts the records from the start offset of a share group on. A
 * client asks for it with an empty field in a group of the request. The broker adds it to the partitions that it leads,
 * since only the leader knows the locks. The tag lies in a range that Kafka does not use.
 *
 * <pre>
 *   tag 10000
 *   0   8  locked: a member is processing them
 *   8   8  delivered: accepted or given up, while an earlier record is not
 *   16  8  waiting: no member has them
 * </pre>
 */
public record ShareCountsField(long locked, long delivered, long waiting) {
    private static final int TAG = 10_000;
    private static final int SIZE = 3 * Long.BYTES;

    public static void request(DescribeShareGroupOffsetsRequestGroup group) {
        group.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isRequested(DescribeShareGroupOffsetsRequestGroup group) {
        return group.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    public void addTo(DescribeShareGroupOffsetsResponsePartition partition) {
        ByteBuffer bytes =
                ByteBuffer.allocate(SIZE).putLong(locked).putLong(delivered).putLong(waiting);
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
    }

    /** Empty if the broker does not lead the partition, or does not know the field. */
    public static Optional<ShareCountsField> read(DescribeShareGroupOffsetsResponsePartition partition) {
        return partition.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG && field.size() >= SIZE)
                .findFirst()
                .map(field -> ByteBuffer.wrap(field.data()))
                .map(bytes -> new ShareCountsField(bytes.getLong(), bytes.getLong(), bytes.getLong()));
    }
}
