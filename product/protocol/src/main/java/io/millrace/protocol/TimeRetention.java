package io.millrace.protocol;

import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * Tells from a topic's configuration whether retention would delete a record as soon as it is stored. Commands that write records with old
 * timestamps ask before they write.
 *
 * @param retentionMs negative if the topic deletes no records by their age
 */
public record TimeRetention(long retentionMs) {
    /** @param config returns the effective value of a key of the topic, or null if the broker has not named one */
    public static TimeRetention of(Function<String, @Nullable String> config) {
        String policy = config.apply(TopicConfig.CLEANUP_POLICY_CONFIG);
        String retention = config.apply(TopicConfig.RETENTION_MS_CONFIG);
        boolean deletes = policy == null || policy.contains(TopicConfig.CLEANUP_POLICY_DELETE);
        return new TimeRetention(deletes && retention != null ? Long.parseLong(retention.strip()) : -1);
    }

    /** @param timestampMs the timestamp that the broker stores. A negative one means none, and the broker then goes by the time of writing */
    public boolean hasExpired(long timestampMs, long nowMs) {
        return retentionMs >= 0 && timestampMs >= 0 && nowMs - timestampMs > retentionMs;
    }
}
