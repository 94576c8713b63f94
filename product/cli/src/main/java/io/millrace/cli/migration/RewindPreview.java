package io.millrace.cli.migration;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.client.OffsetReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts the offsets that a rewind would put aside.
 *
 * @param own this cluster, with its role towards the primary
 * @param primary with its role towards this cluster
 */
record RewindPreview(Primary own, Primary primary, LinkEffects effects) {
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

    /** Returns the topics that cannot become copies, because they have records that have never been the primary's. */
    List<String> unrelatedTopics(OffsetReader offsets) {
        Set<TopicPartition> partitions = effects.namesakes()
                .flatMap(name -> IntStream.range(
                                0,
                                Objects.requireNonNull(own.topics().get(name)).partitions())
                        .mapToObj(index -> new TopicPartition(name, index)))
                .collect(Collectors.toSet());
        return offsets.list(partitions, OffsetSpec.latest()).entrySet().stream()
                .filter(end -> end.getValue() > 0)
                .map(end -> end.getKey().topic())
                .distinct()
                .toList();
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
    Map<TopicPartition, Long> sharedEnds() {
        Map<TopicPartition, Long> shared = new HashMap<>();
        Maps.filterKeys(own.topics(), effects::isRewound).forEach((name, topic) -> {
            Source theirs = primary.topics().get(name);
            for (int index = 0; index < topic.partitions(); index++) {
                shared.put(new TopicPartition(name, index), theirs == null ? 0 : sharedEnd(topic, theirs, index));
            }
        });
        return shared;
    }

    /** After promotions in both directions, the later one has the higher leader epoch. */
    private static long sharedEnd(Source topic, Source theirs, int index) {
        boolean isOwnLater = topic.promotedFrom().equals(theirs.id())
                && (!theirs.promotedFrom().equals(topic.id()) || topic.leaderEpoch() > theirs.leaderEpoch());
        return isOwnLater ? topic.sharedEnd(theirs.id(), index) : theirs.sharedEnd(topic.id(), index);
    }
}
