package io.millrace.migration.records;

import org.apache.kafka.common.TopicPartition;

/**
 * A range of offsets in a partition.
 *
 * @param end the offset behind the range
 * @param compacted whether compaction may remove records from the range at any time
 */
public record PartitionRange(TopicPartition partition, long start, long end, boolean compacted) {
    /** The part of the range from an offset on, which may be empty. */
    public PartitionRange from(long offset) {
        return new PartitionRange(partition, Math.clamp(offset, start, end), end, compacted);
    }

    /** The same range with another end. */
    public PartitionRange until(long offset) {
        return new PartitionRange(partition, Math.min(start, offset), offset, compacted);
    }

    public long offsets() {
        return end - start;
    }
}
