package io.millrace.cli.migration;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.DescribePrimaryCall.Standing;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.OffsetReader;
import io.millrace.metadata.standby.PairRole;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts the offsets that a rewind would put aside.
 *
 * @param own this cluster, with its role towards the primary
 * @param primary with its role towards this cluster
 * @param status of this cluster
 */
record RewindPreview(Primary own, Primary primary, StandbyStatus status) {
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

    /** Returns the offset up to which both clusters have the same records, for each partition that the rewind can truncate. */
    Map<TopicPartition, Long> sharedEnds(Predicate<String> selection) {
        Map<String, StandbyStatus.Topic> rows = Maps.uniqueIndex(status.topics(), StandbyStatus.Topic::name);
        Map<TopicPartition, Long> shared = new HashMap<>();
        own.topics().forEach((name, topic) -> {
            Optional<Source> theirs = Optional.ofNullable(primary.topics().get(name));
            if (isRewound(Optional.ofNullable(rows.get(name)), selection.test(name), sharesHistory(topic, theirs))) {
                for (int index = 0; index < topic.partitions(); index++) {
                    shared.put(
                            new TopicPartition(name, index),
                            theirs.isEmpty() ? 0 : sharedEnd(topic, theirs.get(), index));
                }
            }
        });
        return shared;
    }

    private boolean isRewound(Optional<StandbyStatus.Topic> row, boolean isSelected, boolean sharesHistory) {
        return isHeld(row) ? isSelected || sharesHistory : row.isEmpty() && isSelected && sharesHistory;
    }

    private static boolean sharesHistory(Source topic, Optional<Source> theirs) {
        return theirs.filter(source -> source.promotedFrom().equals(topic.id())
                        || topic.promotedFrom().equals(source.id()))
                .isPresent();
    }

    /**
     * Whether a topic waits for a rewind. All topics of a former primary do, also those that it has created since the promotion.
     *
     * @param row empty if the topic is not in the present link
     */
    private boolean isHeld(Optional<StandbyStatus.Topic> row) {
        boolean isDeposed = own.standing()
                .filter(standing -> standing.kind() == PairRole.Kind.DEPOSED)
                .isPresent();
        if (!own.standbyOf().isEmpty() && !isDeposed) {
            return row.filter(RewindPreview::awaitsRewind).isPresent();
        }
        return isDeposed
                || primary.standing().flatMap(Standing::formerSelection).isPresent();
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
