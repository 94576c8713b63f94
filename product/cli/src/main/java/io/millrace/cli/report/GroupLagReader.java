package io.millrace.cli.report;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.client.OffsetReader;
import io.millrace.insight.lag.LeaderLogs.Range;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offsets and the lag of one group of any type, for the commands. It uses Kafka's requests, so it works with Apache Kafka too, and
 * corrects the lag with the report of a Millrace broker.
 */
public record GroupLagReader(Admin admin, String group, boolean isShare) {
    /**
     * The position of the group in one partition. Null where unknown.
     *
     * @param offset the committed offset, or the start offset of a share group
     * @param log not read for a share group
     */
    public record Position(
            @Nullable Long offset,
            @Nullable Range log,
            @Nullable Long lag) {
        public @Nullable Long end() {
            return log == null ? null : log.end();
        }

        /** Whether the partition has records that no lag counts, because the group has no offset in it. */
        public boolean isLeftOut() {
            return offset == null && log != null && log.end() > log.start();
        }
    }

    /** Empty if the group does not exist. */
    public static Optional<GroupLagReader> find(Admin admin, String group) {
        return await(admin.listGroups().all()).stream()
                .filter(listing -> listing.groupId().equals(group))
                .findFirst()
                .map(listing -> new GroupLagReader(admin, group, listing.type().equals(Optional.of(GroupType.SHARE))));
    }

    /** Returns the partitions in order. A share group has null for a partition in which it has not started. */
    public Map<TopicPartition, @Nullable OffsetAndMetadata> offsets() {
        Map<TopicPartition, @Nullable OffsetAndMetadata> offsets = new TreeMap<>(AdminCommand.PARTITION_ORDER);
        if (isShare) {
            shareOffsets()
                    .forEach((id, info) ->
                            offsets.put(id, info == null ? null : new OffsetAndMetadata(info.startOffset())));
        } else {
            offsets.putAll(new OffsetReader(admin).committed(group));
        }
        return offsets;
    }

    private Map<TopicPartition, @Nullable SharePartitionOffsetInfo> shareOffsets() {
        return new OffsetReader(admin).shareStates(group);
    }

    /**
     * Returns the positions in the order of their partitions.
     *
     * @param assigned partitions that a consumer or streams group reads, with or without an offset
     */
    public Map<TopicPartition, Position> positions(Set<TopicPartition> assigned, Consumer<String> warnings) {
        ReportedLag reported = ReportedLag.read(admin, group);
        Map<TopicPartition, Position> positions = new TreeMap<>(AdminCommand.PARTITION_ORDER);
        if (isShare) {
            shareOffsets()
                    .forEach((id, info) -> positions.put(
                            id,
                            info == null
                                    ? new Position(null, null, null)
                                    : new Position(
                                            info.startOffset(),
                                            null,
                                            reported.at(id, info.startOffset())
                                                    .map(LagRow::lag)
                                                    .or(info::lag)
                                                    .orElse(null))));
            return positions;
        }
        Map<TopicPartition, @Nullable OffsetAndMetadata> committed = offsets();
        Set<TopicPartition> partitions = new HashSet<>(assigned);
        partitions.addAll(committed.keySet());
        var reader = new OffsetReader(admin).leavingOut(UnknownTopicOrPartitionException.class);
        Map<TopicPartition, Range> logs = new LogOffsets(reader, withLeader(partitions, warnings)).ranges();
        for (TopicPartition id : partitions) {
            OffsetAndMetadata at = committed.get(id);
            Range log = logs.get(id);
            Long lag = at == null || log == null ? null : reported.records(id, at.offset(), log.start(), log.end());
            positions.put(id, new Position(at == null ? null : at.offset(), log, lag));
        }
        return positions;
    }

    /** The client would ask for the offsets of the other partitions until its timeout. */
    private Set<TopicPartition> withLeader(Set<TopicPartition> partitions, Consumer<String> warnings) {
        Set<TopicPartition> led = new HashSet<>();
        Set<TopicPartition> offline = new TreeSet<>(AdminCommand.PARTITION_ORDER);
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        admin.describeTopics(topics).topicNameValues().forEach((name, topic) -> {
            for (TopicPartitionInfo each :
                    unlessDeleted(topic).map(TopicDescription::partitions).orElse(List.of())) {
                (each.leader() == null || each.leader().isEmpty() ? offline : led)
                        .add(new TopicPartition(name, each.partition()));
            }
        });
        led.retainAll(partitions);
        offline.retainAll(partitions);
        if (!offline.isEmpty()) {
            warnings.accept(
                    "The lag is unknown in partitions without a leader: " + offline + ". Run 'millrace doctor'.");
        }
        return led;
    }

    /** Empty if the topic was deleted after the group had committed offsets. */
    private static <T> Optional<T> unlessDeleted(KafkaFuture<T> response) {
        try {
            return Optional.of(await(response));
        } catch (UnknownTopicOrPartitionException _) {
            return Optional.empty();
        }
    }
}
