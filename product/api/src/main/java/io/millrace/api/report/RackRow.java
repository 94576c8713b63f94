package io.millrace.api.report;

import java.util.Comparator;

/**
 * The bytes of one topic's records that have crossed racks, or may have, since its partitions started on their brokers. Only brokers with a rack
 * count them. The component names are JSON fields.
 *
 * @param unknownProducedBytes from producers, which never name their rack
 * @param bucketBytes for followers in other racks, but through the bucket
 * @param unknownFetchedBytes to consumers that name no rack
 */
public record RackRow(
        String topic,
        long unknownProducedBytes,
        long replicatedBytes,
        long bucketBytes,
        long fetchedBytes,
        long unknownFetchedBytes) {
    public static final Comparator<RackRow> LARGEST_FIRST =
            Comparator.comparingLong(RackRow::chargedBytesMax).reversed().thenComparing(RackRow::topic);

    public long chargedBytesMax() {
        return unknownProducedBytes + replicatedBytes + fetchedBytes + unknownFetchedBytes;
    }

    public RackRow plus(RackRow other) {
        return new RackRow(
                topic,
                unknownProducedBytes + other.unknownProducedBytes,
                replicatedBytes + other.replicatedBytes,
                bucketBytes + other.bucketBytes,
                fetchedBytes + other.fetchedBytes,
                unknownFetchedBytes + other.unknownFetchedBytes);
    }
}
