package io.millrace.migration.cluster;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;
import static org.apache.kafka.common.config.TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_COPY_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.millrace.metadata.config.TopicTiering;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Resolves conflicts between the settings of a topic. A topic gets them when a default of the brokers changes, but cannot be created
 * with them. No replacement deletes records earlier than the source does. Pure.
 */
final class SettingConflicts {
    private static final long AS_RETENTION = -2;
    private static final String AS_LOCAL_RETENTION = "-1";

    private final Map<String, String> values;
    private final List<Replacement> replacements = new ArrayList<>();

    /** @param conflictingKey keeps its value */
    record Replacement(String key, String value, String conflictingKey) {}

    private SettingConflicts(Map<String, String> values) {
        this.values = values;
    }

    /** @param values all values of the topic, each of which is valid by itself */
    static List<Replacement> resolve(Map<String, String> values) {
        var conflicts = new SettingConflicts(values);
        conflicts.resolveCompactionLag();
        if (TopicTiering.isTrue(values, REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            conflicts.resolveCleanupPolicy();
            conflicts.resolveLimit(RETENTION_MS_CONFIG, LOCAL_LOG_RETENTION_MS_CONFIG, REMOTE_COPY_LAG_MS_CONFIG);
            conflicts.resolveLimit(
                    RETENTION_BYTES_CONFIG, LOCAL_LOG_RETENTION_BYTES_CONFIG, REMOTE_COPY_LAG_BYTES_CONFIG);
        }
        return conflicts.replacements;
    }

    private void resolveCompactionLag() {
        long minMs = number(MIN_COMPACTION_LAG_MS_CONFIG, 0);
        if (minMs > number(MAX_COMPACTION_LAG_MS_CONFIG, Long.MAX_VALUE)) {
            replacements.add(
                    new Replacement(MAX_COMPACTION_LAG_MS_CONFIG, Long.toString(minMs), MIN_COMPACTION_LAG_MS_CONFIG));
        }
    }

    private void resolveCleanupPolicy() {
        String policy = values.getOrDefault(CLEANUP_POLICY_CONFIG, "");
        if (policy.contains(CLEANUP_POLICY_COMPACT)) {
            String rest = policy.contains(CLEANUP_POLICY_DELETE) ? CLEANUP_POLICY_DELETE : "";
            replacements.add(new Replacement(CLEANUP_POLICY_CONFIG, rest, REMOTE_LOG_STORAGE_ENABLE_CONFIG));
        }
    }

    private void resolveLimit(String wholeKey, String localKey, String lagKey) {
        long whole = number(wholeKey, -1);
        long local = number(localKey, AS_RETENTION);
        long effective = local == AS_RETENTION ? whole : local;
        boolean exceedsWhole = whole >= 0 && (local == -1 || local > whole);
        if (exceedsWhole || (effective != whole && TopicTiering.isTrue(values, REMOTE_LOG_COPY_DISABLE_CONFIG))) {
            replacements.add(new Replacement(
                    localKey, Long.toString(AS_RETENTION), exceedsWhole ? wholeKey : REMOTE_LOG_COPY_DISABLE_CONFIG));
            effective = whole;
        }
        if (effective >= 0 && number(lagKey, -1) > effective) {
            replacements.add(new Replacement(lagKey, AS_LOCAL_RETENTION, effective == local ? localKey : wholeKey));
        }
    }

    private long number(String key, long otherwise) {
        String value = values.get(key);
        return value == null ? otherwise : Long.parseLong(value.strip());
    }
}
