package io.millrace.insight.activity;

import static io.millrace.api.report.ActivityRows.NONE;

import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.insight.lag.ConsumerLag;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.GroupPositionReader;
import io.millrace.metadata.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Builds the lag report in two steps: each coordinator lists the positions of its groups, and the asking broker adds the lag. */
final class LagRows {
    private LagRows() {}

    /** Lists positions. Only the rows of share groups have a lag: their number of unfinished records. */
    static Stream<LagRow> positions(
            CoordinatedGroups groups, Predicate<String> selected, ClusterImage image, Runnable onIncomplete)
            throws IOException {
        CoordinatedGroups.Listing listing = groups.list(selected);
        if (!listing.isComplete()) {
            onIncomplete.run();
        }
        List<LagRow> rows = new ArrayList<>();
        for (ListedGroup group : listing.groups()) {
            Map<TopicPartition, GroupPosition> known =
                    new HashMap<>(listing.positions().getOrDefault(group.groupId(), Map.of()));
            known.values().removeIf(at -> !at.isReadable());
            known.forEach((partition, at) -> rows.add(row(group, partition, at, !at.hasOffset())));
            if (GroupPositionReader.isShare(group)) {
                groups.sharePartitions(group.groupId()).stream()
                        .filter(partition -> !known.containsKey(partition))
                        .forEach(partition -> rows.add(row(group, partition, GroupPosition.committed(NONE), false)));
            }
        }
        return rows.stream().filter(row -> row.committedOffset() != NONE || exists(row, image));
    }

    private static LagRow row(ListedGroup group, TopicPartition partition, GroupPosition at, boolean uncommitted) {
        return new LagRow(
                group.groupId(),
                partition.topic(),
                partition.partition(),
                at.offset(),
                NONE,
                at.unfinished(),
                NONE,
                group.groupType().toLowerCase(Locale.ROOT),
                uncommitted);
    }

    private static boolean exists(LagRow row, ClusterImage image) {
        return image.topic(row.topic())
                .filter(topic -> row.partition() < topic.partitions().size())
                .isPresent();
    }

    /** Adds end offsets and lag to the rows of {@link #positions}, and puts the largest lag first. */
    static Stream<LagRow> withLag(List<LagRow> positions, ConsumerLag consumerLag) {
        Map<String, Map<TopicPartition, GroupPosition>> known = new HashMap<>();
        Map<List<Object>, LagRow> rows = new HashMap<>();
        for (LagRow row : positions) {
            TopicPartition partition = new TopicPartition(row.topic(), row.partition());
            if (row.committedOffset() != NONE || row.uncommitted()) {
                known.computeIfAbsent(row.group(), _ -> new HashMap<>())
                        .put(partition, new GroupPosition(row.committedOffset(), row.lag()));
            }
            rows.put(List.of(row.group(), partition), row);
        }
        consumerLag
                .of(known, System.currentTimeMillis())
                .forEach((group, lags) -> lags.stream()
                        .filter(PartitionLag::isKnown)
                        .forEach(lag ->
                                rows.computeIfPresent(List.of(group, lag.partition()), (_, row) -> withLag(row, lag))));
        return rows.values().stream()
                .sorted(Comparator.comparingLong(LagRow::lag).reversed());
    }

    private static LagRow withLag(LagRow row, PartitionLag lag) {
        return new LagRow(
                row.group(),
                row.topic(),
                row.partition(),
                row.committedOffset(),
                lag.range().end(),
                lag.isLeftOut() ? NONE : lag.records(),
                lag.isLeftOut() ? NONE : lag.behindMs(),
                row.type(),
                row.uncommitted());
    }
}
