package io.millrace.metadata.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.team.TeamLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** Compares the settings of a topic, including the defaults that apply to it, with the ranges of its {@link TeamLimits}. */
public record TeamRanges(EffectiveConfig effective) {
    private static final long UNLIMITED = -1;
    private static final long AS_RETENTION = -2;
    private static final int INDEX_ENTRY_BYTES = 12;
    private static final String LOCAL = "local.";

    /** Returns the reason why a new topic cannot have these settings. */
    public Optional<String> refusalOfNew(ClusterImage image, String topic, Map<String, String> settings) {
        return refusals(image, topic, settings).findFirst();
    }

    /** Returns the reason why a topic cannot get these settings. It can keep a value that is older than the limit. */
    Optional<String> refusalOfChange(ClusterImage image, String topic, Map<String, String> settings) {
        Map<String, String> before = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        List<String> earlier = refusals(image, topic, before).toList();
        return refusals(image, topic, settings)
                .filter(refusal -> !earlier.contains(refusal))
                .findFirst();
    }

    /**
     * Returns the reason why the brokers cannot get these dynamic values: a topic that is within a range would leave it with the new default.
     *
     * @param broker the id of this broker, or empty for all brokers
     */
    Optional<String> refusalOfDefaults(ClusterImage image, String broker, Map<String, String> dynamic) {
        return refusalOfDefaults(
                image,
                own -> effective.topicValues(image, own, broker, dynamic),
                !dynamic.containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG));
    }

    /** Returns the reason why this broker cannot start with another file: a topic that is within a range would leave it. */
    public Optional<String> refusalOfFile(ClusterImage image, EffectiveConfig next) {
        return refusalOfDefaults(image, own -> next.topicValues(image, own), next.usesMinInSyncDefault(image));
    }

    /** Returns the reason why a topic is outside a range with a value that it has from the defaults of this broker. */
    public Optional<String> refusalOfPresentDefaults(ClusterImage image) {
        return image.topics().keySet().stream()
                .flatMap(topic -> TeamLimits.forTopic(image, topic).stream().flatMap(team -> {
                    Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
                    ConfigValues values = effective.topicValues(image, own);
                    return team.settings().stream()
                            .filter(setting -> !own.containsKey(setting))
                            .flatMap(setting ->
                                    refusal(team, topic, setting, values, followsReplicas(image, own)).stream());
                }))
                .findFirst();
    }

    /** @param changed gives the values of a topic after the change, from its own settings */
    private Optional<String> refusalOfDefaults(
            ClusterImage image, Function<Map<String, String>, ConfigValues> changed, boolean keepsMinInSyncDefault) {
        return image.topics().values().stream()
                .map(TopicImage::name)
                .flatMap(topic -> TeamLimits.forTopic(image, topic).stream().flatMap(team -> {
                    Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
                    ConfigValues before = effective.topicValues(image, own);
                    ConfigValues after = changed.apply(own);
                    boolean hadDefault = followsReplicas(image, own);
                    boolean hasDefault = hadDefault && keepsMinInSyncDefault;
                    return team.settings().stream()
                            .filter(setting -> refusal(team, topic, setting, before, hadDefault)
                                    .isEmpty())
                            .flatMap(setting -> refusal(team, topic, setting, after, hasDefault).stream());
                }))
                .findFirst();
    }

    private boolean followsReplicas(ClusterImage image, Map<String, String> settings) {
        return !settings.containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG) && effective.usesMinInSyncDefault(image);
    }

    private Stream<String> refusals(ClusterImage image, String topic, Map<String, String> settings) {
        ConfigValues values = effective.topicValues(image, settings);
        int partitions =
                image.topic(topic).map(found -> found.partitions().size()).orElse(0);
        return TeamLimits.forTopic(image, topic).stream()
                .flatMap(team -> Stream.concat(
                        team.settingsRefusal(TeamLimits.PARTITIONS, settings, partitions).stream(),
                        team.settings().stream()
                                .flatMap(setting ->
                                        refusal(team, topic, setting, values, followsReplicas(image, settings))
                                                .stream())));
    }

    /** @param hasMinInSyncDefault whether the topic's min.insync.replicas follows its replicas */
    private static Optional<String> refusal(
            TeamLimits team, String topic, String setting, ConfigValues values, boolean hasMinInSyncDefault) {
        boolean isRetention = setting.startsWith("retention.") || setting.startsWith(LOCAL + "retention.");
        boolean followsReplicas = setting.equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG) && hasMinInSyncDefault;
        List<String> policy = values.list(TopicConfig.CLEANUP_POLICY_CONFIG);
        if (setting.equals(TeamLimits.REPLICATION_FACTOR) || followsReplicas) {
            return Optional.empty();
        }
        if (isRetention && !policy.contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
            return team.violated(setting, Long.MAX_VALUE)
                    .filter(_ -> policy.isEmpty())
                    .map(key -> team.refusal(
                            key,
                            "the topic " + topic + " would keep its records for ever",
                            "Give it a cleanup.policy"));
        }
        long given = number(values, setting);
        if (setting.equals(TopicConfig.SEGMENT_BYTES_CONFIG)
                && team.violated(setting, given).isEmpty()) {
            return smallerSegments(team, topic, values);
        }
        if (setting.equals(TopicConfig.SEGMENT_MS_CONFIG)
                && policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                && team.violated(setting, given).isEmpty()) {
            long lagMs = number(values, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);
            return team.violated(setting, Math.min(given, lagMs))
                    .map(key -> team.refusal(
                            key,
                            "the segments of the topic " + topic + " would end after " + lagMs + " ms",
                            "Raise its max.compaction.lag.ms"));
        }
        long value = isRetention && given == AS_RETENTION && setting.startsWith(LOCAL)
                ? number(values, setting.substring(LOCAL.length()))
                : given;
        boolean isUnlimited = isRetention && value <= UNLIMITED;
        return team.violated(setting, isUnlimited ? Long.MAX_VALUE : value)
                .map(key -> team.refusal(
                        key,
                        "the topic " + topic + " would have " + setting + '=' + value
                                + (isUnlimited ? ", which is unlimited" : ""),
                        "Give it a " + setting + " within the range"));
    }

    /** A segment also ends at the internal size, and when its index is full. */
    private static Optional<String> smallerSegments(TeamLimits team, String topic, ConfigValues values) {
        long byIndex = number(values, TopicConfig.SEGMENT_INDEX_BYTES_CONFIG)
                / INDEX_ENTRY_BYTES
                * Math.max(
                        DefaultRecordBatch.RECORD_BATCH_OVERHEAD,
                        number(values, TopicConfig.INDEX_INTERVAL_BYTES_CONFIG));
        String size = values.find(TopicConfigs.INTERNAL_SEGMENT_BYTES).isPresent()
                ? TopicConfigs.INTERNAL_SEGMENT_BYTES
                : TopicConfig.SEGMENT_BYTES_CONFIG;
        long bytes = Math.min(byIndex, number(values, size));
        return team.violated(TopicConfig.SEGMENT_BYTES_CONFIG, bytes)
                .map(key -> team.refusal(
                        key,
                        "the segments of the topic " + topic + " could end at " + bytes + " bytes",
                        "Reset its " + (bytes == byIndex ? "segment.index.bytes and index.interval.bytes" : size)));
    }

    private static long number(ConfigValues values, String setting) {
        return ((Number) values.find(setting).orElseThrow()).longValue();
    }
}
