package io.millrace.insight.activity;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RackSettings;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.PartitionTraffic;
import io.millrace.replication.partition.RackCause;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    static final Comparator<RackRow> LARGEST_FIRST =
            Comparator.comparingLong(RackRow::chargedBytesMax).reversed().thenComparing(RackRow::topic);

    /** Leaves out the topics without such bytes. */
    public static Stream<RackRow> of(ClusterImage image, Replicas replicas) {
        if (RackSettings.rackOf(image, replicas.brokerId()).isEmpty()) {
            return Stream.empty();
        }
        return replicas
                .partitions()
                .map(partition -> of(partition.id().topic(), partition.traffic()))
                .filter(row -> row.chargedBytesMax() + row.bucketBytes > 0)
                .collect(Collectors.toMap(RackRow::topic, row -> row, RackRow::plus))
                .values()
                .stream()
                .sorted(LARGEST_FIRST);
    }

    private static RackRow of(String topic, PartitionTraffic traffic) {
        return new RackRow(
                topic,
                traffic.receivedBytes(),
                traffic.crossedBytes(RackCause.REPLICATION),
                traffic.crossedBytes(RackCause.BUCKET),
                traffic.crossedBytes(RackCause.FETCH),
                traffic.crossedBytes(RackCause.UNKNOWN_FETCH));
    }

    private long chargedBytesMax() {
        return unknownProducedBytes + replicatedBytes + fetchedBytes + unknownFetchedBytes;
    }

    RackRow plus(RackRow other) {
        return new RackRow(
                topic,
                unknownProducedBytes + other.unknownProducedBytes,
                replicatedBytes + other.replicatedBytes,
                bucketBytes + other.bucketBytes,
                fetchedBytes + other.fetchedBytes,
                unknownFetchedBytes + other.unknownFetchedBytes);
    }
}
