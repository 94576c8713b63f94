package io.millrace.rest;

import io.millrace.replication.partition.TopicSettings;
import java.util.Optional;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * The settings of a topic that limit the size of a record batch.
 *
 * @param isCompressed whether the leader compresses batches, which makes random bytes longer
 */
public record SizeLimits(int maxMessageBytes, int segmentBytes, boolean isCompressed) {
    private static final int FILLED_BYTES_MAX = 1 << 20;

    /** All codecs add less than this fraction and these bytes. */
    private static final int GROWTH_DIVISOR = 64;

    private static final int GROWTH_BYTES = 64;

    public static SizeLimits of(TopicSettings settings) {
        return new SizeLimits(
                settings.log().maxMessageBytes(),
                settings.log().segmentBytes(),
                settings.compression() != null && settings.compression() != CompressionType.NONE);
    }

    /** The room for records in a batch of several. */
    public int roomBytes() {
        int bytes = Math.min(batchBytesMax(), FILLED_BYTES_MAX) - DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        return isCompressed ? bytes - bytes / GROWTH_DIVISOR - GROWTH_BYTES : bytes;
    }

    /** Continues a sentence about a record that is too large for a batch of its own; empty if it fits. */
    public Optional<String> problem(int recordBytes, String topic) {
        int batchBytes = recordBytes + DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        if (batchBytes <= batchBytesMax()) {
            return Optional.empty();
        }
        String key = segmentBytes < maxMessageBytes
                ? TopicConfig.SEGMENT_BYTES_CONFIG
                : TopicConfig.MAX_MESSAGE_BYTES_CONFIG;
        return Optional.of("takes " + batchBytes + " bytes, but " + key + " of " + topic + " is " + batchBytesMax());
    }

    private int batchBytesMax() {
        return Math.min(maxMessageBytes, segmentBytes);
    }
}
