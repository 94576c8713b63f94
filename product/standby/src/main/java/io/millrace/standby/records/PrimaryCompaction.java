package io.millrace.standby.records;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.api.standby.DescribeEarlierCompactionCall;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.standby.EarlierCompaction;
import io.millrace.migration.records.ClusterLogs;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.TopicConfig;

/** Asks the primary how it compacts a topic, and how it did before. The settings of a copy can be older, by an outage or by the delay. Safe for any thread. */
final class PrimaryCompaction {
    private final Cache<String, Settings> byTopic =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofSeconds(2)).build();

    private record Settings(OptionalLong tombstoneMs, Optional<EarlierCompaction> earlier) {}

    /** Returns the lowest delete.retention.ms that the topic may have had since a time, or empty if it was not compacted since then. May block. */
    OptionalLong tombstoneMs(ClusterLogs primary, String topic, long sinceMs) {
        Settings settings = byTopic.asMap().computeIfAbsent(topic, _ -> settings(primary, topic));
        return LongStream.concat(
                        settings.tombstoneMs().stream(),
                        settings.earlier().filter(earlier -> earlier.appliedAfter(sinceMs)).stream()
                                .mapToLong(EarlierCompaction::tombstoneMs))
                .min();
    }

    /** A primary of version 1.2 tells only the present value of one broker. */
    private static Settings settings(ClusterLogs primary, String topic) {
        Optional<DescribeEarlierCompactionCall.Result> described = primary.admin()
                .find(DescribeEarlierCompactionCall.TYPE, new DescribeEarlierCompactionCall.Request(topic));
        LongStream ofAll = described.flatMap(DescribeEarlierCompactionCall.Result::lowestMs).stream()
                .mapToLong(Long::longValue);
        return new Settings(
                LongStream.concat(read(primary, topic).stream(), ofAll).min(),
                described.flatMap(DescribeEarlierCompactionCall.Result::earlier));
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
