package io.millrace.protocol;

import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Tagged field (KIP-482) without data, with which a broker asks another one for no more than the partition's limit of bytes, even if the first
 * batch is larger. It learns the size of a batch that way before it has to hold it. The tag lies in a range that Kafka does not use. Brokers
 * that do not know it send the whole batch.
 */
public final class StrictFetchLimitField {
    private static final int TAG = 10_001;

    private StrictFetchLimitField() {}

    public static FetchPartition addTo(FetchPartition partition) {
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
        return partition;
    }

    public static boolean isIn(FetchPartition partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return true;
            }
        }
        return false;
    }
}
