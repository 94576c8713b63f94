package io.millrace.server;

import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.metadata.config.keys.BrokerStreamsGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.server.BrokerKeyEffects.Effect;
import io.millrace.server.settings.CoordinatorSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The settings that the broker keys of streams groups change. */
final class StreamsKeyEffects {
    private static final Function<ConfigValues, StreamsGroupConfig> GROUPS =
            values -> CoordinatorSettings.groups(values, 50, () -> 1_000_000).streams();

    private final Map<String, Effect> effects = new HashMap<>();

    private StreamsKeyEffects() {}

    static Map<String, Effect> all() {
        StreamsKeyEffects all = new StreamsKeyEffects();
        all.limited("session.timeout.ms", StreamsGroupConfig::sessionTimeoutMs, 50_000, 40_000, 70_000);
        all.limited("heartbeat.interval.ms", StreamsGroupConfig::heartbeatIntervalMs, 6_000, 4_000, 16_000);
        all.limited("assignment.interval.ms", StreamsGroupConfig::assignmentIntervalMs, 5, 1, 16_000);
        all.number(
                "initial.rebalance.delay.ms",
                config -> config.initialRebalanceDelayMs().value());
        all.number("num.standby.replicas", config -> config.standbyReplicas().value());
        all.number("max.standby.replicas", config -> config.standbyReplicas().max());
        all.number(
                "task.offset.interval.ms",
                config -> config.taskOffsetIntervalMs().value());
        all.number(
                "min.task.offset.interval.ms",
                config -> config.taskOffsetIntervalMs().min());
        all.add(BrokerStreamsGroupKeys.MAX_SIZE, "5", StreamsGroupConfig::maxSize, 5);
        all.add(BrokerStreamsGroupKeys.ACCEPTABLE_RECOVERY_LAG, "5", StreamsGroupConfig::acceptableRecoveryLag, 5L);
        all.add(
                BrokerStreamsGroupKeys.RACK_AWARE_TAGS,
                "zone,cluster",
                StreamsGroupConfig::rackAwareTags,
                List.of("zone", "cluster"));
        return all.effects;
    }

    private void add(String key, String value, Function<StreamsGroupConfig, Object> setting, Object expected) {
        effects.put(key, new Effect(value, config -> GROUPS.andThen(setting).apply(config.values()), expected));
    }

    private void number(String key, Function<StreamsGroupConfig, Object> setting) {
        add("group.streams." + key, "5", setting, 5);
    }

    /** A key, and the limits for groups that have their own value. */
    private void limited(String key, Function<StreamsGroupConfig, Limited> setting, int value, int min, int max) {
        add("group.streams." + key, Integer.toString(value), setting.andThen(Limited::value), value);
        add("group.streams.min." + key, Integer.toString(min), setting.andThen(Limited::min), min);
        add("group.streams.max." + key, Integer.toString(max), setting.andThen(Limited::max), max);
    }
}
