package io.millrace.server.settings;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.replication.TopicSettingsSource;
import io.millrace.replication.partition.SchemaRules;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogConfig.Durability;
import io.millrace.storage.Tiering;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the settings of topics from their own configuration and from that of the brokers. Most topics have no
 * configuration of their own, or the same as others. So the results are cached until the configuration of the brokers
 * changes. Safe for any thread.
 */
public final class TopicSettingsResolver implements TopicSettingsSource {
    private static final int CACHED_MAX = 10_000;

    private final EffectiveConfig effective;
    private final ConfigResource broker;
    private final ConfigResource allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    private volatile Cache cache = new Cache(Map.of(), Map.of(), 1, false, new ConcurrentHashMap<>());

    public TopicSettingsResolver(int brokerId, EffectiveConfig effective) {
        this.effective = effective;
        this.broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId));
    }

    @Override
    public TopicSettings settings(ClusterImage image, String topic) {
        Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        return cache(image)
                .byTopicConfigs()
                .computeIfAbsent(
                        own,
                        configs -> settings(
                                effective.topicValues(image, configs), effective.minInSyncOfLeader(image, configs)));
    }

    private Cache cache(ClusterImage image) {
        Map<String, String> brokerConfigs = image.configs(broker);
        Map<String, String> allBrokersConfigs = image.configs(allBrokers);
        int minInSyncInElections = ElectionSettings.minInSync(image, Map.of());
        boolean hasMinInSyncDefault = MinInSyncDefault.isUsedBy(image);
        Cache present = cache;
        if (present.brokerConfigs().equals(brokerConfigs)
                && present.allBrokersConfigs().equals(allBrokersConfigs)
                && present.minInSyncInElections() == minInSyncInElections
                && present.hasMinInSyncDefault() == hasMinInSyncDefault
                && present.byTopicConfigs().size() < CACHED_MAX) {
            return present;
        }
        Cache fresh = new Cache(
                brokerConfigs, allBrokersConfigs, minInSyncInElections, hasMinInSyncDefault, new ConcurrentHashMap<>());
        cache = fresh;
        return fresh;
    }

    private static TopicSettings settings(ConfigValues values, int minInSyncReplicas) {
        CompressionType compression = compression(values.string(TopicConfig.COMPRESSION_TYPE_CONFIG));
        return new TopicSettings(
                log(values),
                minInSyncReplicas,
                values.longValue(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG),
                values.longValue(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG),
                compression,
                level(compression, values),
                values.intValue(TopicConfigs.MAX_DECOMPRESSED_BYTES),
                new SchemaRules(rule(TopicConfigs.Validation.KEY, values), rule(TopicConfigs.Validation.VALUE, values)),
                values.string(TopicConfigs.REPLICATION_TRANSPORT).equals(TopicConfigs.BUCKET));
    }

    private static SchemaRules.Rule rule(TopicConfigs.Validation keys, ConfigValues values) {
        SchemaRules.Depth depth = values.bool(keys.idValidation()) ? SchemaRules.Depth.ID : SchemaRules.Depth.NONE;
        return new SchemaRules.Rule(
                values.bool(keys.payloadValidation()) ? SchemaRules.Depth.PAYLOAD : depth, keys.strategy(values));
    }

    private static LogConfig log(ConfigValues values) {
        return new LogConfig(
                Durability.valueOf(values.string(TopicConfigs.DURABILITY).toUpperCase(Locale.ROOT)),
                cleanup(values),
                segmentBytes(values),
                values.longValue(TopicConfig.SEGMENT_MS_CONFIG),
                values.longValue(TopicConfig.SEGMENT_JITTER_MS_CONFIG),
                values.intValue(TopicConfig.SEGMENT_INDEX_BYTES_CONFIG),
                values.intValue(TopicConfig.INDEX_INTERVAL_BYTES_CONFIG),
                values.longValue(TopicConfig.RETENTION_MS_CONFIG),
                values.longValue(TopicConfig.RETENTION_BYTES_CONFIG),
                values.longValue(TopicConfig.FILE_DELETE_DELAY_MS_CONFIG),
                values.intValue(TopicConfig.MAX_MESSAGE_BYTES_CONFIG),
                TimestampType.forName(values.string(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)),
                tiering(values));
    }

    private static Tiering tiering(ConfigValues values) {
        TopicTiering topic = TopicTiering.of(values);
        return topic.enabled()
                ? Tiering.withLocalRetention(topic.localRetentionMs(), topic.localRetentionBytes())
                : Tiering.OFF;
    }

    /** Kafka accepts any internal size. No batch fits into one below 1, and none into 1. */
    private static int segmentBytes(ConfigValues values) {
        return values.find(TopicConfigs.INTERNAL_SEGMENT_BYTES).isPresent()
                ? Math.max(1, values.intValue(TopicConfigs.INTERNAL_SEGMENT_BYTES))
                : values.intValue(TopicConfig.SEGMENT_BYTES_CONFIG);
    }

    private static Cleanup cleanup(ConfigValues values) {
        List<String> policies = values.list(TopicConfig.CLEANUP_POLICY_CONFIG);
        return new Cleanup(
                policies.contains(TopicConfig.CLEANUP_POLICY_DELETE),
                // A tiered topic cannot choose compaction, but the default of the brokers can change to it.
                policies.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                        && !values.bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG),
                new Compaction(
                        values.longValue(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG),
                        values.longValue(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG),
                        values.doubleValue(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG),
                        values.longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG)));
    }

    /** Null to keep the producer's compression. */
    private static @Nullable CompressionType compression(String name) {
        return switch (name) {
            case "producer" -> null;
            case "uncompressed" -> CompressionType.NONE;
            default -> CompressionType.forName(name);
        };
    }

    private static int level(@Nullable CompressionType compression, ConfigValues values) {
        return switch (compression) {
            case GZIP -> values.intValue(TopicConfig.COMPRESSION_GZIP_LEVEL_CONFIG);
            case LZ4 -> values.intValue(TopicConfig.COMPRESSION_LZ4_LEVEL_CONFIG);
            case ZSTD -> values.intValue(TopicConfig.COMPRESSION_ZSTD_LEVEL_CONFIG);
            case null, default -> 0;
        };
    }

    /** Settings by the topics' own configuration. Valid as long as the other components stay the same. */
    private record Cache(
            Map<String, String> brokerConfigs,
            Map<String, String> allBrokersConfigs,
            int minInSyncInElections,
            boolean hasMinInSyncDefault,
            Map<Map<String, String>, TopicSettings> byTopicConfigs) {}
}
