package io.millrace.server;

import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.queues.share.DeadLetterSettings;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.server.BrokerKeyEffects.Effect;
import io.millrace.server.settings.CoordinatorSettings;
import io.millrace.server.settings.HandlerSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The settings that the broker keys of share groups change. */
final class ShareKeyEffects {
    private final Map<String, Effect> effects = new HashMap<>();

    private ShareKeyEffects() {}

    static Map<String, Effect> all() {
        ShareKeyEffects all = new ShareKeyEffects();
        all.members();
        all.deliveries();
        all.state();
        return all.effects;
    }

    private void add(String key, String value, Function<ConfigValues, Object> setting, Object expected) {
        effects.put(key, new Effect(value, config -> setting.apply(config.values()), expected));
    }

    /** A key, and the limits for groups that have their own value. */
    private void limited(String key, Function<ConfigValues, Limited> setting, int value, int min, int max) {
        add("group.share." + key, Integer.toString(value), setting.andThen(Limited::value), value);
        add("group.share.min." + key, Integer.toString(min), setting.andThen(Limited::min), min);
        add("group.share.max." + key, Integer.toString(max), setting.andThen(Limited::max), max);
    }

    private void members() {
        Function<ConfigValues, ShareGroupConfig> groups = values ->
                CoordinatorSettings.groups(values, 50, () -> 1_000_000).share();
        limited("session.timeout.ms", groups.andThen(ShareGroupConfig::sessionTimeoutMs), 50_000, 40_000, 70_000);
        limited("heartbeat.interval.ms", groups.andThen(ShareGroupConfig::heartbeatIntervalMs), 6_000, 4_000, 16_000);
        limited("assignment.interval.ms", groups.andThen(ShareGroupConfig::assignmentIntervalMs), 5, 1, 16_000);
        add(BrokerShareGroupKeys.MAX_SIZE, "5", groups.andThen(ShareGroupConfig::maxSize), 5);
        add(BrokerShareGroupKeys.MAX_SESSIONS, "5", values -> values.intValue(BrokerShareGroupKeys.MAX_SESSIONS), 5);
    }

    private void deliveries() {
        Function<ConfigValues, ShareGroupSettings.Defaults> defaults = ShareGroupSettings.Defaults::of;
        limited("delivery.count.limit", defaults.andThen(ShareGroupSettings.Defaults::deliveryCount), 4, 3, 11);
        limited(
                "partition.max.record.locks",
                defaults.andThen(ShareGroupSettings.Defaults::recordLocks),
                2_001,
                101,
                4_001);
        limited(
                "record.lock.duration.ms",
                defaults.andThen(ShareGroupSettings.Defaults::lockMs),
                30_001,
                15_001,
                60_001);
        Function<ConfigValues, DeadLetterSettings.Defaults> letters =
                defaults.andThen(ShareGroupSettings.Defaults::deadLetters);
        add(
                BrokerShareGroupKeys.DEAD_LETTER_PREFIX,
                "dead.",
                letters.andThen(DeadLetterSettings.Defaults::prefix),
                "dead.");
        add(
                BrokerShareGroupKeys.DEAD_LETTER_AUTO_CREATE,
                "true",
                letters.andThen(DeadLetterSettings.Defaults::createsTopic),
                true);
    }

    private void state() {
        Function<ConfigValues, CoordinatorTopic> topic =
                values -> HandlerSettings.of(values).topicDefaults().shareState();
        add(BrokerShareGroupKeys.TOPIC_PARTITIONS, "5", topic.andThen(CoordinatorTopic::partitions), 5);
        add(
                BrokerShareGroupKeys.TOPIC_REPLICATION_FACTOR,
                "5",
                topic.andThen(CoordinatorTopic::replicationFactor),
                (short) 5);
        add(BrokerShareGroupKeys.TOPIC_SEGMENT_BYTES, "5", topic.andThen(CoordinatorTopic::segmentBytes), 5);
        add(BrokerShareGroupKeys.TOPIC_MIN_ISR, "5", topic.andThen(CoordinatorTopic::minInSyncReplicas), 5);
        add(BrokerShareGroupKeys.LOAD_BUFFER_SIZE, "5", CoordinatorSettings::shareLoadBytes, 5);
        add(
                BrokerShareGroupKeys.WRITE_TIMEOUT_MS,
                "5",
                values -> CoordinatorSettings.shareWrites(values).timeoutMs(),
                5L);
    }
}
