package io.millrace.insight.change;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;

/** Knows the changes of topic settings that lose records. */
public final class ConfigRemovals {
    /** The keys of brokers that end the time in which records can be brought back. */
    private static final Set<String> RESTORE_TIMES =
            Set.of(BrokerConfigs.DELETED_TOPIC_RETENTION_MS, BrokerRemoteKeys.RESTORE_POINT_RETENTION_MS);

    private ConfigRemovals() {}

    /** Whether a new value of a topic's or broker's key can lose records, depending on the old one. An empty value is the default. */
    static boolean canLoseRecords(String key, Optional<String> after) {
        return RESTORE_TIMES.contains(key)
                || ofAnyKey(key, Optional.empty(), after).isPresent();
    }

    /** As {@link #of}, also for the keys of brokers. */
    static Optional<String> ofAnyKey(String key, Optional<String> before, Optional<String> after) {
        if (RESTORE_TIMES.contains(key)) {
            return of(TopicConfig.RETENTION_MS_CONFIG, before, after).map(_ -> "records that can still be restored");
        }
        String topicKey = TopicConfigs.catalogue().keys().stream()
                .filter(each -> each.brokerKeys().stream()
                        .anyMatch(synonym -> synonym.name().equals(key)))
                .map(ConfigKey::name)
                .findFirst()
                .orElse(key);
        return of(topicKey, before, after);
    }

    /** Returns what a change removes. An empty value is a default that the user may not read, and counts as the worst one. */
    public static Optional<String> of(String key, Optional<String> before, Optional<String> after) {
        if (before.isPresent() && before.equals(after)) {
            return Optional.empty();
        }
        boolean shrinks = after.map(ConfigRemovals::limit).orElse(0L)
                < before.map(ConfigRemovals::limit).orElse(Long.MAX_VALUE);
        boolean turnsOff = !after.equals(Optional.of("true")) && !before.equals(Optional.of("false"));
        return switch (key) {
            case TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG ->
                when(shrinks, "records beyond the new retention");
            case TopicConfig.CLEANUP_POLICY_CONFIG -> Optional.of("records that the new cleanup policy does not keep");
            case TopicConfig.DELETE_RETENTION_MS_CONFIG -> when(shrinks, "tombstones sooner");
            case TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG ->
                when(shrinks, "old records of a key sooner");
            case TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG -> when(turnsOff, "the records in tiered storage");
            case TopicConfigs.RESTORE_POINT_ENABLE -> when(turnsOff, "its records from new restore points");
            case TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG -> when(turnsOff, "new dead letters");
            case TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG ->
                when(!after.equals(Optional.of("false")), "acknowledged records at an unclean election");
            case TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG ->
                when(
                        shrinks && after.map(ConfigRemovals::limit).orElse(1L) == 1,
                        "acknowledged records at the loss of one disk");
            case TopicConfigs.DURABILITY ->
                when(!after.equals(Optional.of("disk")), "acknowledged records at a power failure");
            default -> Optional.empty();
        };
    }

    /** A negative number means no limit. */
    private static long limit(String value) {
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : Long.MAX_VALUE;
    }

    private static Optional<String> when(boolean condition, String removal) {
        return condition ? Optional.of(removal) : Optional.empty();
    }
}
