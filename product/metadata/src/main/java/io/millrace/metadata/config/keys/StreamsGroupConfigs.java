package io.millrace.metadata.config.keys;

import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/** The keys of streams groups (KIP-1071). The broker keys {@code group.streams.*} are their defaults and limits. */
final class StreamsGroupConfigs {
    private StreamsGroupConfigs() {}

    static List<ConfigKey> keys() {
        return List.of(
                number("session.timeout.ms", "45000", 1)
                        .doc("Time in milliseconds without a heartbeat after which a member is removed from the streams"
                                + " group. Raise it if members are removed during short pauses."),
                number("heartbeat.interval.ms", "5000", 1)
                        .doc("Interval in milliseconds at which members of the streams group send heartbeats. Lower it"
                                + " for faster rebalances."),
                number("initial.rebalance.delay.ms", "3000", 0)
                        .doc("Time in milliseconds that the streams group, while new, waits for more members before its"
                                + " first assignment."),
                number("assignment.interval.ms", "1000", 0)
                        .doc("Minimum time in milliseconds between two assignments of the streams group. Raise it if"
                                + " many members join one after another."),
                number("num.standby.replicas", "0", 0)
                        .doc("Number of standby tasks for each task with state. Raise it so that other instances can"
                                + " take over tasks without restoring their state."),
                key("rack.aware.assignment.tags", LIST, "", ValidValues.any())
                        .doc("Client tags by which standby tasks are spread: members with different values of a tag get"
                                + " them first. Set it if instances run in several zones."),
                number("task.offset.interval.ms", "60000", 1)
                        .doc("Interval in milliseconds at which members of the streams group report how far they have"
                                + " copied state."),
                key("acceptable.recovery.lag", LONG, "10000", ValidValues.atLeast(0))
                        .doc("Number of changes that a copy of state may lack and still count as caught up."),
                number("num.warmup.replicas", "2", 0)
                        .doc("Maximum number of warm-up tasks. Kafka 4.4 does not assign any either.")
                        .withoutEffect(),
                key("assignor.offload.enable", BOOLEAN, "true", ValidValues.any())
                        .doc("In Kafka, computes assignments on a separate thread.")
                        .withoutEffect(),
                ConfigKey.group("streams.assignor.name", STRING, null, ValidValues.any())
                        .doc("In Kafka, the assignor of the streams group. Millrace has the default one, sticky.")
                        .from("group.streams.assignors")
                        .withoutEffect());
    }

    private static ConfigKey number(String name, String defaultValue, long min) {
        return key(name, INT, defaultValue, ValidValues.atLeast(min));
    }

    private static ConfigKey key(String name, ConfigDef.Type type, String defaultValue, ValidValues validValues) {
        return ConfigKey.group("streams." + name, type, defaultValue, validValues)
                .from("group.streams." + name);
    }
}
