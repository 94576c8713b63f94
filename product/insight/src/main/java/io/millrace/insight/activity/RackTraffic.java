package io.millrace.insight.activity;

import io.millrace.api.report.RackRow;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RackSettings;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.PartitionTraffic;
import io.millrace.replication.partition.RackCause;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums up the bytes between racks of this broker's partitions, for each topic. */
public final class RackTraffic {
    private RackTraffic() {}

    /** Leaves out the topics without such bytes. */
    public static Stream<RackRow> of(ClusterImage image, Replicas replicas) {
        if (RackSettings.rackOf(image, replicas.brokerId()).isEmpty()) {
            return Stream.empty();
        }
        return replicas
                .partitions()
                .map(partition -> of(partition.id().topic(), partition.traffic()))
                .filter(row -> row.chargedBytesMax() + row.bucketBytes() > 0)
                .collect(Collectors.toMap(RackRow::topic, row -> row, RackRow::plus))
                .values()
                .stream()
                .sorted(RackRow.LARGEST_FIRST);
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
}
