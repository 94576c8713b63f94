package io.millrace.cli.migration;

import io.millrace.api.restore.TakeCutCall;
import io.millrace.migration.backup.CommitCut;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks a broker for the cut that restore points and standbys use. */
record BrokerCut(ClusterLogs cluster) implements CommitCut {
    @Override
    public ClusterSnapshot take(ClusterSnapshot earlier) {
        var request = new TakeCutCall.Request(
                earlier.topicIds().values().stream().map(Uuid::toString).toList(), false);
        TakeCutCall.Cut cut = cluster.admin().call(TakeCutCall.TYPE, request);
        List<PartitionRange> ranges = earlier.ranges().stream()
                .map(range -> range.until(end(cut, range.partition())))
                .toList();
        List<GroupPositions> groups = Stream.concat(
                        earlier.groups().stream().filter(GroupPositions::share),
                        cut.groups().stream()
                                .filter(group -> !group.isShareGroup())
                                .map(BrokerCut::positions))
                .toList();
        return new ClusterSnapshot(earlier.topics(), ranges, groups, earlier.policies()).only(earlier.topicNames());
    }

    private static long end(TakeCutCall.Cut cut, TopicPartition partition) {
        List<Long> ends = cut.ends().getOrDefault(partition.topic(), List.of());
        if (partition.partition() >= ends.size()) {
            throw new UnknownTopicOrPartitionException(partition + " was deleted");
        }
        return ends.get(partition.partition());
    }

    private static GroupPositions positions(TakeCutCall.Group group) {
        return new GroupPositions(
                group.name(),
                false,
                group.positions().stream()
                        .collect(Collectors.toMap(
                                TakeCutCall.Position::partition,
                                position -> new OffsetAndMetadata(position.offset(), position.metadata()))));
    }
}
