package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.protocol.ConnectTopics;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings of one topic for tiered storage. Values that refer to other keys are resolved, and -1 means no limit.
 *
 * @param copyDisabled remote records stay readable, nothing is uploaded, and local retention equals the whole retention
 * @param copyLagMs a closed segment is uploaded when its last record is this old, or when {@code copyLagBytes} follow it in the log
 */
public record TopicTiering(
        boolean enabled,
        boolean copyDisabled,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes) {
    /** The value of a local retention that stands for the whole retention. */
    static final long AS_RETENTION = -2;

    private static final long AS_LOCAL_RETENTION = -1;

    /** @param values the values of a topic */
    public static TopicTiering of(ConfigValues values) {
        boolean copyDisabled = values.bool(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG);
        long localMs =
                local(values, TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG, TopicConfig.RETENTION_MS_CONFIG, copyDisabled);
        long localBytes = local(
                values, TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG, copyDisabled);
        long lagMs = values.longValue(TopicConfig.REMOTE_COPY_LAG_MS_CONFIG);
        long lagBytes = values.longValue(TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG);
        return new TopicTiering(
                values.bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG),
                copyDisabled,
                localMs,
                localBytes,
                lagMs == AS_LOCAL_RETENTION ? localMs : lagMs,
                lagBytes == AS_LOCAL_RETENTION ? localBytes : lagBytes);
    }

    private static long local(ConfigValues values, String localKey, String wholeKey, boolean copyDisabled) {
        long local = values.longValue(localKey);
        return Math.max(-1, copyDisabled || local == AS_RETENTION ? values.longValue(wholeKey) : local);
    }

    /** @param ownValues the topic's own configuration */
    public static boolean isTrue(Map<String, String> ownValues, String key) {
        return Boolean.parseBoolean(ownValues.getOrDefault(key, "false").trim());
    }

    /**
     * Whether restore points have the records of a topic that is not tiered. Connect's topics can have passwords, which readers of the bucket
     * must not get by default. Its offsets have none.
     *
     * @param ownValues the topic's own configuration
     */
    public static boolean isInRestorePoints(String topic, Map<String, String> ownValues) {
        return ownValues.containsKey(TopicConfigs.RESTORE_POINT_ENABLE)
                ? isTrue(ownValues, TopicConfigs.RESTORE_POINT_ENABLE)
                : !topic.startsWith(ConnectTopics.PREFIX) || ConnectTopics.hasOffsets(topic);
    }
}
