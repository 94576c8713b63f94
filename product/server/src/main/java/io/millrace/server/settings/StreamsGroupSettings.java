package io.millrace.server.settings;

import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.metadata.config.keys.BrokerStreamsGroupKeys;
import io.millrace.metadata.config.keys.ConfigValues;

/** Settings of streams groups (KIP-1071). */
final class StreamsGroupSettings {
    private static final String PREFIX = "group.streams.";

    private StreamsGroupSettings() {}

    static StreamsGroupConfig of(ConfigValues values) {
        return new StreamsGroupConfig(
                limited(values, "session.timeout.ms"),
                limited(values, "heartbeat.interval.ms"),
                limited(values, "assignment.interval.ms"),
                limited(values, "initial.rebalance.delay.ms", 0, Integer.MAX_VALUE),
                limited(values, "num.standby.replicas", 0, values.intValue(PREFIX + "max.standby.replicas")),
                limited(
                        values,
                        "task.offset.interval.ms",
                        values.intValue(PREFIX + "min.task.offset.interval.ms"),
                        Integer.MAX_VALUE),
                values.longValue(BrokerStreamsGroupKeys.ACCEPTABLE_RECOVERY_LAG),
                values.list(BrokerStreamsGroupKeys.RACK_AWARE_TAGS),
                values.intValue(BrokerStreamsGroupKeys.MAX_SIZE));
    }

    private static Limited limited(ConfigValues values, String key) {
        return limited(values, key, values.intValue(PREFIX + "min." + key), values.intValue(PREFIX + "max." + key));
    }

    private static Limited limited(ConfigValues values, String key, int min, int max) {
        return new Limited("streams." + key, values.intValue(PREFIX + key), min, max);
    }
}
