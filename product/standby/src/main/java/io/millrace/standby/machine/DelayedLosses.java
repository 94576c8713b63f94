package io.millrace.standby.machine;

import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.CopyDelays;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Delays the changes of the primary that delete records: deleted topics, shorter retention and purges. A mistake there then does not empty the
 * standby. Pure.
 */
record DelayedLosses(long delayMs, long nowMs) {
    /** Without {@code delete.retention.ms}: a copy needs the primary's value to know when it may have missed tombstones. */
    private static final List<String> KEYS = List.of(
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);

    /** The log start offsets of both clusters. This cluster's may lack the partitions in which the primary starts at 0. */
    record Starts(Map<TopicPartition, Long> own, Map<TopicPartition, Long> ofPrimary) {}

    /**
     * @param topic without the values that are still delayed
     * @param purges the log start offsets whose delay is over
     */
    record Result(TopicDefinition topic, Map<TopicPartition, Long> purges, CopyDelays delays, TopicNote note) {}

    long leftMs(long sinceMs) {
        return Math.clamp(delayMs - (nowMs - sinceMs), 0, delayMs);
    }

    /**
     * Compares a topic of the primary with its copy.
     *
     * @param present the settings of the copy
     */
    Result of(TopicDefinition topic, ConfigValues present, Starts starts, CopyDelays before) {
        Map<String, String> own = new TreeMap<>(topic.own());
        Map<String, CopyDelays.Setting> settings = new HashMap<>();
        List<String> sentences = new ArrayList<>();
        List<String> policy = present.list(TopicConfig.CLEANUP_POLICY_CONFIG);
        for (String key : KEYS) {
            String kept = key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)
                    ? String.join(",", policy)
                    : Long.toString(present.longValue(key));
            String wanted = own.getOrDefault(key, topic.inherited().getOrDefault(key, kept));
            if (deletesMore(key, wanted, kept)) {
                CopyDelays.Setting setting = Optional.ofNullable(
                                before.settings().get(key))
                        .filter(earlier -> earlier.value().equals(wanted))
                        .orElse(new CopyDelays.Setting(wanted, nowMs));
                settings.put(key, setting);
                if (leftMs(setting.sinceMs()) > 0) {
                    own.put(key, safest(key, wanted, kept));
                    sentences.add("The primary has " + key + '=' + wanted + '.');
                }
            }
        }
        // The start of a topic that is only compacted cannot be set, and moves only when its first records are
        // obsolete.
        List<TopicPartition> partitions = CopyQueries.partitions(
                topic.name(), policy.equals(List.of(TopicConfig.CLEANUP_POLICY_COMPACT)) ? 0 : topic.partitions());
        List<Long> ofPrimary = partitions.stream()
                .map(partition -> starts.ofPrimary().getOrDefault(partition, 0L))
                .toList();
        Map<TopicPartition, Long> ahead = ahead(partitions, ofPrimary, starts);
        Optional<CopyDelays.Purge> purge = before.purge()
                .filter(earlier -> !ahead(partitions, earlier.starts(), starts).isEmpty())
                .or(() -> Optional.of(new CopyDelays.Purge(ofPrimary, nowMs)).filter(_ -> !ahead.isEmpty()));
        long purgedOffsets = ahead.entrySet().stream()
                .mapToLong(start -> start.getValue() - starts.own().getOrDefault(start.getKey(), 0L))
                .sum();
        return new Result(
                new TopicDefinition(topic.name(), topic.id(), topic.partitions(), own, topic.inherited()),
                purge.filter(each -> leftMs(each.sinceMs()) == 0 && !policy.isEmpty())
                        .map(each -> ahead(partitions, each.starts(), starts))
                        .orElse(Map.of()),
                new CopyDelays(Optional.empty(), settings, purge),
                new TopicNote(CopyRow.State.FOLLOWING, "", String.join(" ", sentences), purgedOffsets));
    }

    /** Returns those of some start offsets that lie behind this cluster's, and that the primary still has. */
    private static Map<TopicPartition, Long> ahead(List<TopicPartition> partitions, List<Long> offsets, Starts starts) {
        Map<TopicPartition, Long> ahead = new HashMap<>();
        for (TopicPartition partition : partitions.subList(0, Math.min(partitions.size(), offsets.size()))) {
            long offset = Math.min(
                    offsets.get(partition.partition()), starts.ofPrimary().getOrDefault(partition, 0L));
            if (offset > starts.own().getOrDefault(partition, Long.MAX_VALUE)) {
                ahead.put(partition, offset);
            }
        }
        return ahead;
    }

    /** Returns a value that deletes no more than either. Each cleanup policy deletes what the other keeps, so the result can have none. */
    static String safest(String key, String one, String other) {
        if (key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)) {
            return Stream.of(TopicConfig.CLEANUP_POLICY_COMPACT, TopicConfig.CLEANUP_POLICY_DELETE)
                    .filter(policy -> one.contains(policy) && other.contains(policy))
                    .collect(Collectors.joining(","));
        }
        return deletesMore(key, one, other) ? other : one;
    }

    private static boolean deletesMore(String key, String wanted, String kept) {
        if (key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)) {
            return Stream.of(TopicConfig.CLEANUP_POLICY_DELETE, TopicConfig.CLEANUP_POLICY_COMPACT)
                    .anyMatch(policy -> wanted.contains(policy) && !kept.contains(policy));
        }
        return Long.compareUnsigned(Long.parseLong(wanted.strip()), Long.parseLong(kept.strip())) < 0;
    }
}
