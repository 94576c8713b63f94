package io.millrace.metadata.config;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_COPY_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.millrace.metadata.config.keys.ConfigValues;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Checks the topic keys of tiered storage against each other, as Kafka does (KIP-405, KIP-950, KIP-1241). Pure. */
final class TieredTopicRules {
    private static final List<Limit> LIMITS = List.of(
            new Limit(RETENTION_BYTES_CONFIG, LOCAL_LOG_RETENTION_BYTES_CONFIG, REMOTE_COPY_LAG_BYTES_CONFIG),
            new Limit(RETENTION_MS_CONFIG, LOCAL_LOG_RETENTION_MS_CONFIG, REMOTE_COPY_LAG_MS_CONFIG));

    /** The keys that limit a log by size, or by time. */
    private record Limit(String whole, String local, String copyLag) {}

    private TieredTopicRules() {}

    /**
     * @param before the topic's own configuration before the change
     * @param after the values of the topic after it
     * @throws InvalidConfigurationException for the first rule that is broken
     */
    static void check(Map<String, String> before, ConfigValues after) {
        if (!after.bool(REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            checkDisabled(before, after);
            return;
        }
        if (after.list(CLEANUP_POLICY_CONFIG).contains(CLEANUP_POLICY_COMPACT)) {
            throw new InvalidConfigurationException(
                    "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty"
                            + " list. Restore points keep a copy of a compacted topic in the object store.");
        }
        LIMITS.forEach(limit -> checkLocalRetention(limit, after));
        LIMITS.forEach(limit -> checkCopyLag(limit, after));
        if (after.bool(REMOTE_LOG_COPY_DISABLE_CONFIG)) {
            LIMITS.forEach(limit -> checkWithoutCopies(limit, after));
        }
    }

    private static void checkDisabled(Map<String, String> before, ConfigValues after) {
        if (TopicTiering.isTrue(before, REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                && !after.bool(REMOTE_LOG_DELETE_ON_DISABLE_CONFIG)) {
            throw new InvalidConfigurationException("It is invalid to disable remote storage without deleting remote"
                    + " data. To stop uploads and keep the remote records readable, set"
                    + " remote.storage.enable=true,remote.log.copy.disable=true. To delete them, set"
                    + " remote.storage.enable=false,remote.log.delete.on.disable=true.");
        }
    }

    private static void checkLocalRetention(Limit limit, ConfigValues values) {
        long whole = values.longValue(limit.whole());
        long local = values.longValue(limit.local());
        if (whole >= 0 && local == -1) {
            throw invalid(
                    limit.local(),
                    local,
                    "Value must not be -1 as " + limit.whole() + " value is set as " + whole + ".");
        }
        if (whole >= 0 && local > whole) {
            throw invalid(
                    limit.local(), local, "Value must not be more than " + limit.whole() + " property value: " + whole);
        }
    }

    private static void checkCopyLag(Limit limit, ConfigValues values) {
        long local = values.longValue(limit.local());
        long effective = local == TopicTiering.AS_RETENTION ? values.longValue(limit.whole()) : local;
        long lag = values.longValue(limit.copyLag());
        if (effective >= 0 && lag > effective) {
            throw invalid(
                    limit.copyLag(),
                    lag,
                    "Value must not exceed " + limit.local() + " (effective value: " + effective + ")");
        }
    }

    private static void checkWithoutCopies(Limit limit, ConfigValues values) {
        long local = values.longValue(limit.local());
        if (local != TopicTiering.AS_RETENTION && local != values.longValue(limit.whole())) {
            throw new InvalidConfigurationException("When `remote.log.copy.disable` is set to true, the `"
                    + limit.local() + "` and `" + limit.whole() + "` must be set to the identical value. Set "
                    + limit.local() + "=-2 in the same request.");
        }
    }

    private static InvalidConfigurationException invalid(String key, long value, String problem) {
        return new InvalidConfigurationException(
                "Invalid value " + value + " for configuration " + key + ": " + problem);
    }
}
