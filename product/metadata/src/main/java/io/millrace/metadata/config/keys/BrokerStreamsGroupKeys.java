package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;

import java.util.List;

/** Broker keys for streams groups (KIP-1071), {@code group.protocol=streams} of Kafka Streams. */
public final class BrokerStreamsGroupKeys {
    public static final String MAX_SIZE = "group.streams.max.size";
    public static final String ACCEPTABLE_RECOVERY_LAG = "group.streams.acceptable.recovery.lag";
    public static final String RACK_AWARE_TAGS = "group.streams.rack.aware.assignment.tags";

    private static final String MIN = "group.streams.min.";

    private BrokerStreamsGroupKeys() {}

    static List<ConfigKey> members() {
        return List.of(
                number("group.streams.session.timeout.ms", "45000", 1)
                        .doc("Time in milliseconds without a heartbeat after which a member is removed from its"
                                + " streams group. Raise it if members are removed during short pauses."),
                limit("group.streams.min.session.timeout.ms", "45000", 1),
                limit("group.streams.max.session.timeout.ms", "60000", 1),
                number("group.streams.heartbeat.interval.ms", "5000", 1)
                        .doc("Interval in milliseconds at which members of a streams group send heartbeats. Lower it"
                                + " for faster rebalances, at the cost of more requests."),
                limit("group.streams.min.heartbeat.interval.ms", "5000", 1),
                limit("group.streams.max.heartbeat.interval.ms", "15000", 1),
                number(MAX_SIZE, "2147483647", 1)
                        .doc("Maximum number of members of a streams group. Lower it to protect the broker from faulty"
                                + " clients."));
    }

    static List<ConfigKey> assignments() {
        return List.of(
                number("group.streams.initial.rebalance.delay.ms", "3000", 0)
                        .doc("Time in milliseconds that a new streams group waits for more members before its first"
                                + " assignment. Raise it if instances start one after another."),
                number("group.streams.assignment.interval.ms", "1000", 0)
                        .clusterWide()
                        .doc("Minimum time in milliseconds between two assignments of a streams group. Raise it if many"
                                + " members join one after another."),
                limit("group.streams.min.assignment.interval.ms", "0", 0),
                limit("group.streams.max.assignment.interval.ms", "15000", 0),
                number("group.streams.num.standby.replicas", "0", 0)
                        .doc("Number of standby tasks for each task with state. Raise it so that other instances can"
                                + " take over tasks without restoring their state."),
                limit("group.streams.max.standby.replicas", "2", 0),
                broker(RACK_AWARE_TAGS, LIST, "", ValidValues.any())
                        .doc("Client tags by which standby tasks are spread: members with different values of a tag get"
                                + " them first. Set it if instances run in several zones."),
                number("group.streams.task.offset.interval.ms", "60000", 1)
                        .doc("Interval in milliseconds at which members of a streams group report how far they have"
                                + " copied state."),
                limit("group.streams.min.task.offset.interval.ms", "15000", 1),
                broker(ACCEPTABLE_RECOVERY_LAG, LONG, "10000", ValidValues.atLeast(0))
                        .doc("Number of changes that a copy of state may lack and still count as caught up."));
    }

    static List<ConfigKey> withoutEffect() {
        return List.of(
                broker("group.streams.assignors", LIST, "sticky", ValidValues.notEmpty())
                        .doc("In Kafka, the assignors for streams groups. Millrace has the default one, sticky.")
                        .withoutEffect(),
                broker("group.streams.assignor.offload.enable", BOOLEAN, "true", ValidValues.any())
                        .clusterWide()
                        .doc("In Kafka, computes assignments on a separate thread.")
                        .withoutEffect(),
                number("group.streams.num.warmup.replicas", "2", 0)
                        .doc("Maximum number of warm-up tasks. Kafka 4.4 does not assign any either.")
                        .withoutEffect(),
                number("group.streams.max.warmup.replicas", "20", 0)
                        .doc("Largest value that a streams group can have for streams.num.warmup.replicas.")
                        .withoutEffect());
    }

    private static ConfigKey number(String name, String defaultValue, long min) {
        return broker(name, INT, defaultValue, ValidValues.atLeast(min));
    }

    /** The smallest or largest value that a group can have for a key of its own. */
    private static ConfigKey limit(String name, String defaultValue, long min) {
        boolean isMin = name.startsWith(MIN);
        return number(name, defaultValue, min)
                .doc((isMin ? "Smallest" : "Largest") + " value that a streams group can have for "
                        + groupKey(name.substring(MIN.length())) + ". " + (isMin ? "Lower" : "Raise")
                        + " it for groups that need one outside this limit.");
    }

    private static String groupKey(String limited) {
        return limited.equals("standby.replicas") ? "streams.num.standby.replicas" : "streams." + limited;
    }
}
