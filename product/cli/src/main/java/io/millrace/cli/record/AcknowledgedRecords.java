package io.millrace.cli.record;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Counts the records of one {@code produce} command that the brokers have acknowledged. Safe for any thread. */
final class AcknowledgedRecords {
    private final Map<Integer, OffsetRange> byPartition = new TreeMap<>();
    private long records;
    private long bytes;

    /** Offsets that were acknowledged in one partition. They are -1 with acks=0. */
    record OffsetRange(int partition, long first, long last) {
        OffsetRange merge(OffsetRange other) {
            return new OffsetRange(partition, Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    /** @param ranges in the order of their partitions */
    record Totals(long records, long bytes, List<OffsetRange> ranges) {}

    synchronized void add(RecordMetadata metadata, int size) {
        records++;
        bytes += size;
        byPartition.merge(
                metadata.partition(),
                new OffsetRange(metadata.partition(), metadata.offset(), metadata.offset()),
                OffsetRange::merge);
    }

    synchronized Totals totals() {
        return new Totals(records, bytes, List.copyOf(byPartition.values()));
    }
}
