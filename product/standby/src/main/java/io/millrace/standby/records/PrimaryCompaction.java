package io.millrace.standby.records;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.client.ResourceReader;
import io.millrace.migration.records.ClusterLogs;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.TopicConfig;

/** Asks the primary how it compacts a topic now. The settings of a copy can be older, by an outage or by the delay. Safe for any thread. */
final class PrimaryCompaction {
    private final Cache<String, OptionalLong> byTopic =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofSeconds(2)).build();

    /** Returns the topic's delete.retention.ms, or empty if it is not compacted. May block. */
    OptionalLong tombstoneMs(ClusterLogs primary, String topic) {
        return byTopic.asMap().computeIfAbsent(topic, _ -> read(primary, topic));
    }

    private static OptionalLong read(ClusterLogs primary, String topic) {
        Config config = new ResourceReader(primary.admin()).topicConfig(topic);
        return config.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                ? OptionalLong.of(Long.parseLong(config.get(TopicConfig.DELETE_RETENTION_MS_CONFIG)
                        .value()
                        .strip()))
                : OptionalLong.empty();
    }
}
