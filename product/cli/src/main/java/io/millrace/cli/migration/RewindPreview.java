package io.millrace.cli.migration;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.OffsetReader;
import io.millrace.metadata.standby.PairRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Tells what a new link does to the topics that this cluster has, and counts the offsets that a rewind would put aside. */
final class RewindPreview {
    private final Primary own;
    private final Primary primary;
    private final Predicate<String> selection;

    /** Those of the topics in the present link. */
    private final Map<String, StandbyStatus.Topic> rows;

    private final Set<String> idsToHold;

    /**
     * @param own this cluster, with its role towards the primary
     * @param primary with its role towards this cluster
     * @param status of this cluster
     * @param selection that of the new link
     */
    RewindPreview(Primary own, Primary primary, StandbyStatus status, Predicate<String> selection) {
        this.own = own;
        this.primary = primary;
        this.selection = selection;
        this.rows = Maps.uniqueIndex(status.topics(), StandbyStatus.Topic::name);
        this.idsToHold = Set.copyOf(own.topicIdsToHold(primary, selection));
    }

    /** Returns the numbers of offsets after the {@link #sharedEnds} by topic, without the topics that lose nothing. */
    static SortedMap<String, Long> surplus(Map<TopicPartition, Long> shared, OffsetReader offsets) {
        Map<TopicPartition, Long> starts = offsets.list(shared.keySet(), OffsetSpec.earliest());
        SortedMap<String, Long> surplus = new TreeMap<>();
        offsets.list(shared.keySet(), OffsetSpec.latest()).forEach((partition, end) -> {
            long first = Math.max(shared.getOrDefault(partition, 0L), starts.getOrDefault(partition, 0L));
            if (end > first) {
                surplus.merge(partition.topic(), end - first, Long::sum);
            }
        });
        return surplus;
    }

    /** Returns the topics that the rewind cannot truncate because the primary lacks some of their partitions, with their numbers of partitions. */
    SortedMap<String, Integer> topicsWithMorePartitions(Set<TopicPartition> rewound) {
        SortedMap<String, Integer> topics = new TreeMap<>();
        rewound.forEach(partition -> {
            Source theirs = primary.topics().get(partition.topic());
            if (theirs != null && partition.partition() >= theirs.partitions()) {
                topics.merge(partition.topic(), partition.partition() + 1, Math::max);
            }
        });
        return topics;
    }

    /** Returns the ids of the topics that the command has to make read-only. */
    List<String> idsToHold() {
        return List.copyOf(idsToHold);
    }

    /** Returns the offset up to which both clusters have the same records, for each partition that the rewind can truncate. */
    Map<TopicPartition, Long> sharedEnds() {
        Map<TopicPartition, Long> shared = new HashMap<>();
        Maps.filterKeys(own.topics(), this::isRewound).forEach((name, topic) -> {
            Source theirs = primary.topics().get(name);
            for (int index = 0; index < topic.partitions(); index++) {
                shared.put(new TopicPartition(name, index), theirs == null ? 0 : sharedEnd(topic, theirs, index));
            }
        });
        return shared;
    }

    /** Returns the read-only topics that take records again. */
    Stream<String> released() {
        return names().filter(name -> isHeld(name) && !isRewound(name));
    }

    /** Returns the writable topics that have only their names in common with topics that the link asks for. */
    Stream<String> namesakes() {
        return names().filter(name -> isWritable(name)
                && selection.test(name)
                && primary.topics().containsKey(name)
                && !own.sharesHistory(name, primary));
    }

    /** Returns the topics that stay writable because the primary lacks them, although the link does not leave them out. */
    Stream<String> ownTopicsInPatterns() {
        return names().filter(name ->
                isWritable(name) && selection.test(name) && !primary.topics().containsKey(name));
    }

    private Stream<String> names() {
        return own.topics().keySet().stream();
    }

    private boolean isRewound(String name) {
        boolean sharesHistory = own.sharesHistory(name, primary);
        return isHeld(name)
                ? selection.test(name) || sharesHistory
                : isWritable(name) && selection.test(name) && sharesHistory;
    }

    private boolean isWritable(String name) {
        return !rows.containsKey(name) && !isHeld(name);
    }

    /** Whether a topic is read-only after the command, and is no copy yet. */
    private boolean isHeld(String name) {
        StandbyStatus.Topic row = rows.get(name);
        return row == null
                ? idsToHold.contains(
                        Objects.requireNonNull(own.topics().get(name)).id())
                : own.is(PairRole.Kind.DEPOSED) || awaitsRewind(row);
    }

    /** A topic is still read-only if the link has only just begun, and has not compared it yet. */
    private static boolean awaitsRewind(StandbyStatus.Topic row) {
        return row.state().equals(StandbyStatus.READ_ONLY)
                || (row.state().equals(StandbyStatus.STOPPED) && row.problem().contains(StandbyStatus.REWIND_OPTION));
    }

    /** After promotions in both directions, the later one has the higher leader epoch. */
    private static long sharedEnd(Source topic, Source theirs, int index) {
        boolean isOwnLater = topic.promotedFrom().equals(theirs.id())
                && (!theirs.promotedFrom().equals(topic.id()) || topic.leaderEpoch() > theirs.leaderEpoch());
        return isOwnLater ? topic.sharedEnd(theirs.id(), index) : theirs.sharedEnd(topic.id(), index);
    }
}
