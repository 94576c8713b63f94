package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;

/** Broker keys for consumer groups with the new protocol (KIP-848), {@code group.protocol=consumer}. */
public final class BrokerConsumerGroupKeys {
    public static final String PREFIX = "group.consumer.";
    public static final String MIN_PREFIX = "group.consumer.min.";
    public static final String MAX_PREFIX = "group.consumer.max.";

    public static final String SESSION_TIMEOUT_MS = "group.consumer.session.timeout.ms";
    public static final String HEARTBEAT_INTERVAL_MS = "group.consumer.heartbeat.interval.ms";
    static final String ASSIGNMENT_INTERVAL_MS = "group.consumer.assignment.interval.ms";
    static final String ASSIGNOR_OFFLOAD_ENABLE = "group.consumer.assignor.offload.enable";
    public static final String ASSIGNORS = "group.consumer.assignors";

    private BrokerConsumerGroupKeys() {}

    static List<ConfigKey> members() {
        return List.of(
                number(SESSION_TIMEOUT_MS, "45000", 1)
                        .doc("Time in milliseconds without a heartbeat after which a member is removed from its"
                                + " consumer group. Raise it if members are removed during short pauses."),
                number("group.consumer.min.session.timeout.ms", "45000", 1)
                        .doc("Smallest value in milliseconds that a group can have for consumer.session.timeout.ms."
                                + " Lower it for groups that need faster failure detection."),
                number("group.consumer.max.session.timeout.ms", "60000", 1)
                        .doc("Largest value in milliseconds that a group can have for consumer.session.timeout.ms."
                                + " Raise it for groups whose members pause longer."),
                number(HEARTBEAT_INTERVAL_MS, "5000", 1)
                        .doc("Interval in milliseconds at which members of a consumer group send heartbeats. Lower"
                                + " it for faster rebalances, at the cost of more requests."),
                number("group.consumer.min.heartbeat.interval.ms", "5000", 1)
                        .doc("Smallest value in milliseconds that a group can have for"
                                + " consumer.heartbeat.interval.ms. Lower it for groups that need faster"
                                + " rebalances."),
                number("group.consumer.max.heartbeat.interval.ms", "15000", 1)
                        .doc("Largest value in milliseconds that a group can have for"
                                + " consumer.heartbeat.interval.ms. Raise it for large groups, to save requests."),
                number("group.consumer.max.size", "2147483647", 1)
                        .doc("Maximum number of members of a consumer group with the new protocol"
                                + " (group.protocol=consumer). Lower it to protect the broker from faulty"
                                + " clients."),
                broker(
                                "group.consumer.migration.policy",
                                STRING,
                                "bidirectional",
                                ValidValues.oneOfAnyCase("bidirectional", "upgrade", "downgrade", "disabled"))
                        .doc("Whether a group with members can change from the classic to the new protocol"
                                + " (upgrade), back (downgrade), or both. Restrict it if all clients of a group"
                                + " must use one protocol."));
    }

    static List<ConfigKey> assignments() {
        return List.of(
                broker(ASSIGNORS, LIST, "uniform,range", ValidValues.notEmpty())
                        .doc("Assignors for consumer groups with the new protocol: uniform and range. Put range"
                                + " first to make it the default for groups that do not choose one."),
                number(ASSIGNMENT_INTERVAL_MS, "1000", 0)
                        .clusterWide()
                        .doc("Minimum time in milliseconds between two assignments of a consumer group. Raise it if"
                                + " many members join one after another."),
                number("group.consumer.min.assignment.interval.ms", "0", 0)
                        .doc("Smallest value in milliseconds that a group can have for"
                                + " consumer.assignment.interval.ms. Raise it to bound the load of frequent"
                                + " assignments."),
                number("group.consumer.max.assignment.interval.ms", "15000", 0)
                        .doc("Largest value in milliseconds that a group can have for"
                                + " consumer.assignment.interval.ms. Raise it for large groups that change"
                                + " often."),
                broker(ASSIGNOR_OFFLOAD_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .clusterWide()
                        .doc("In Kafka, computes assignments on a separate thread.")
                        .withoutEffect(),
                number("group.consumer.regex.refresh.interval.ms", "600000", 10_000)
                        .doc("In Kafka, the interval in milliseconds at which subscriptions by regular expression"
                                + " are evaluated. Millrace evaluates them whenever topics change.")
                        .withoutEffect());
    }

    private static ConfigKey number(String name, String defaultValue, long min) {
        return broker(name, INT, defaultValue, ValidValues.atLeast(min));
    }
}
