package io.millrace.standby.director;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.AdminResponses;
import io.millrace.client.OffsetReader;
import io.millrace.metadata.standby.CopyMark;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.slf4j.LoggerFactory;

/**
 * The last cut of the primary that this cluster has reached. It is stored as the offsets of a group, so that it outlasts the director and the
 * primary. One commit changes all of them or none. Used by the director's thread.
 */
final class SavedCut {
    static final String GROUP = "__millrace_standby";

    /** Offsets expire unless they are committed again. The shortest retention is a minute. */
    private static final long RENEWAL_MS = 30_000;

    private final Clusters clusters;
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private long timeMs = StandbyStatus.UNKNOWN;
    private long renewedMs;

    /** Reads the stored cut. */
    SavedCut(Clusters clusters) {
        this.clusters = clusters;
        new OffsetReader(clusters.own().admin()).committed(GROUP).forEach((partition, saved) -> {
            if (saved.metadata().matches("\\d{1,18}")) {
                offsets.put(partition, saved.offset());
                timeMs = Math.max(timeMs, Long.parseLong(saved.metadata()));
            }
        });
    }

    /** The time of day at which the cut was requested, or {@link StandbyStatus#UNKNOWN}. */
    long timeMs() {
        return timeMs;
    }

    /** A partition that no cut has covered yet is complete up to the start of its copy. */
    long offset(TopicPartition partition, CopyMark mark) {
        return Math.max(
                offsets.getOrDefault(partition, 0L),
                mark.rewind().endOf(partition.partition(), -1).orElse(0));
    }

    void save(Map<TopicPartition, Long> ends, long cutTimeMs) {
        Map<TopicPartition, Long> changed = new HashMap<>(ends);
        changed.entrySet().removeAll(offsets.entrySet());
        commit(changed, cutTimeMs);
        offsets.putAll(ends);
        timeMs = cutTimeMs;
    }

    /** @param copied the partitions that still exist */
    void renewIfDue(Collection<TopicPartition> copied, long nowMs) {
        offsets.keySet().retainAll(Set.copyOf(copied));
        if (Math.abs(nowMs - renewedMs) >= RENEWAL_MS) {
            commit(offsets, timeMs);
            renewedMs = nowMs;
        }
    }

    private void commit(Map<TopicPartition, Long> ends, long cutTimeMs) {
        if (!ends.isEmpty()) {
            AdminResponses.await(clusters.own()
                    .admin()
                    .alterConsumerGroupOffsets(
                            GROUP,
                            ends.entrySet().stream()
                                    .collect(Collectors.toMap(
                                            Map.Entry::getKey,
                                            end -> new OffsetAndMetadata(end.getValue(), Long.toString(cutTimeMs)))))
                    .all());
        }
    }

    static void delete(Clusters clusters) {
        try {
            AdminResponses.await(
                    clusters.own().admin().deleteConsumerGroups(List.of(GROUP)).all());
        } catch (GroupIdNotFoundException neverSaved) {
            LoggerFactory.getLogger(SavedCut.class).debug("No cut is stored", neverSaved);
        }
    }
}
