package io.millrace.metadata.config.keys;

import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * The keys of consumer groups (KIP-848), share groups (KIP-932) and streams groups (KIP-1071). The broker keys
 * {@code group.consumer.*}, {@code group.share.*} and {@code group.streams.*} are their defaults and limits.
 */
public final class GroupConfigs {
    public static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    public static final String DEAD_LETTER_COPY = "errors.deadletterqueue.copy.record.enable";

    private static final ConfigCatalogue CATALOGUE = new ConfigCatalogue(
            "group",
            Stream.of(consumersAndShares(), Queues.keys(), StreamsGroupConfigs.keys())
                    .flatMap(List::stream)
                    .toList());

    private GroupConfigs() {}

    /** The keys of share groups that Kafka does not have: back-off, delay and key order. */
    public static final class Queues {
        private static final long WAIT_MS_MAX = Duration.ofDays(365).toMillis();

        public static final ConfigKey BACKOFF_MS = time("share.retry.backoff.ms", "0")
                .doc(
                        "Time in milliseconds before a record is delivered again after a release or an expired lock. It doubles"
                                + " with each attempt. Set it so that a short outage does not use up all attempts.");
        public static final ConfigKey BACKOFF_MAX_MS = time("share.retry.backoff.max.ms", "900000")
                .doc("Time in milliseconds at which the wait between two attempts stops doubling. Lower it so that"
                        + " work continues sooner after a long outage.");
        public static final ConfigKey DELAY_MS = time("share.delivery.delay.ms", "0")
                .doc("Time in milliseconds from the timestamp of a record to its first delivery. A timestamp in the"
                        + " future counts as the present. Set it for jobs that must not start at once.");
        public static final ConfigKey ORDER = ConfigKey.group(
                        "share.delivery.order", STRING, "none", ValidValues.oneOf("none", "key"))
                .doc("With key, the share group gets the records of one key one at a time, in the order of their"
                        + " partition. Records without a key have no order.");
        /** With the most locks that a group can have, the stored state of a partition still fits into a batch of 1 MB. */
        public static final ConfigKey WAITING_RECORDS_MAX = ConfigKey.group(
                        "share.partition.max.waiting.records", INT, "10000", ValidValues.between(1, 10_000))
                .doc("Number of records of a partition that can wait for a back-off, a delay or their key before"
                        + " later records wait, too. Lower it so that fewer records use up attempts in an outage.");

        private Queues() {}

        private static ConfigKey time(String name, String defaultValue) {
            return ConfigKey.group(name, LONG, defaultValue, ValidValues.between(0, WAIT_MS_MAX));
        }

        public static List<ConfigKey> keys() {
            return List.of(BACKOFF_MS, BACKOFF_MAX_MS, DELAY_MS, ORDER, WAITING_RECORDS_MAX);
        }
    }

    private static List<ConfigKey> consumersAndShares() {
        return List.of(
                ConfigKey.group("consumer.session.timeout.ms", INT, "45000", ValidValues.atLeast(1))
                        .doc("Time in milliseconds without a heartbeat after which a member is removed from the"
                                + " group. Raise it if members are removed during short pauses.")
                        .from(BrokerConsumerGroupKeys.SESSION_TIMEOUT_MS),
                ConfigKey.group("consumer.heartbeat.interval.ms", INT, "5000", ValidValues.atLeast(1))
                        .doc("Interval in milliseconds at which members send heartbeats. Lower it for faster"
                                + " rebalances, at the cost of more requests.")
                        .from(BrokerConsumerGroupKeys.HEARTBEAT_INTERVAL_MS),
                ConfigKey.group("consumer.assignment.interval.ms", INT, "1000", ValidValues.atLeast(0))
                        .doc("Minimum time in milliseconds between two assignments of the group. Raise it if"
                                + " many members join one after another.")
                        .from(BrokerConsumerGroupKeys.ASSIGNMENT_INTERVAL_MS),
                ConfigKey.group("consumer.assignor.offload.enable", BOOLEAN, "true", ValidValues.any())
                        .doc("In Kafka, computes assignments on a separate thread.")
                        .from(BrokerConsumerGroupKeys.ASSIGNOR_OFFLOAD_ENABLE)
                        .withoutEffect(),
                share("session.timeout.ms", "45000", 1)
                        .doc("Time in milliseconds without a heartbeat after which a member is removed from the"
                                + " share group. Raise it if members are removed during short pauses."),
                share("heartbeat.interval.ms", "5000", 1)
                        .doc("Interval in milliseconds at which members of the share group send heartbeats. Lower"
                                + " it so that members get new partitions sooner."),
                share("assignment.interval.ms", "1000", 0)
                        .doc("Minimum time in milliseconds between two assignments of the share group. Raise it if"
                                + " many members join one after another."),
                ConfigKey.group("share.assignor.offload.enable", BOOLEAN, "true", ValidValues.any())
                        .doc("In Kafka, computes assignments on a separate thread.")
                        .from("group.share.assignor.offload.enable")
                        .withoutEffect(),
                share("record.lock.duration.ms", "30000", 1000)
                        .doc("Time in milliseconds that a member of the share group has for a record before other"
                                + " members can get it. Raise it if processing takes longer."),
                share("delivery.count.limit", "5", 2)
                        .doc("How often a record is delivered to the share group before it is given up. Raise it"
                                + " if consumers often fail for temporary reasons."),
                share("partition.max.record.locks", "2000", 100)
                        .doc("Maximum number of records of a partition that the members of the share group can"
                                + " have at a time. Raise it for many members on few partitions."),
                ConfigKey.group("share.auto.offset.reset", STRING, "latest", new ValidValues.OffsetReset())
                        .doc("Where a share group starts to read a partition: latest, earliest, or"
                                + " by_duration:PT1H for the records of the last hour. Set it before the group"
                                + " reads the partition for the first time."),
                ConfigKey.group(
                                "share.isolation.level",
                                STRING,
                                "read_uncommitted",
                                ValidValues.oneOfAnyCase("read_committed", "read_uncommitted"))
                        .doc("Whether the share group gets the records of open and aborted transactions"
                                + " (read_uncommitted) or not (read_committed)."),
                ConfigKey.group("share.renew.acknowledge.enable", BOOLEAN, "true", ValidValues.any())
                        .doc("Whether members of the share group can renew the lock of a record. Disable it if no"
                                + " member may keep a record longer than one lock."),
                ConfigKey.group(DEAD_LETTER_TOPIC, STRING, "", ValidValues.any())
                        .doc("Topic for the records that the share group has rejected or received too often. It"
                                + " needs errors.deadletterqueue.group.enable=true. Empty drops these records."),
                ConfigKey.group(DEAD_LETTER_COPY, BOOLEAN, "false", ValidValues.any())
                        .doc("Whether the dead-letter topic gets key, value and headers of the records, too."
                                + " Otherwise its records only name topic, partition and offset."));
    }

    private static ConfigKey share(String name, String defaultValue, long min) {
        return ConfigKey.group("share." + name, INT, defaultValue, ValidValues.atLeast(min))
                .from("group.share." + name);
    }

    public static ConfigCatalogue catalogue() {
        return CATALOGUE;
    }

    /** @throws InvalidConfigurationException for a value outside the limits that the broker sets */
    public static void check(Map<String, String> groupValues, ConfigValues broker) {
        groupValues.forEach((name, text) -> {
            Object value = CATALOGUE.parse(name, text);
            if (value instanceof Integer number) {
                checkLimits(name, number, broker);
            }
        });
    }

    /** Not every key has both limits. */
    private static void checkLimits(String name, int value, ConfigValues broker) {
        int dot = name.indexOf('.') + 1;
        String prefix = "group." + name.substring(0, dot);
        String limited = name.substring(name.startsWith("num.", dot) ? dot + "num.".length() : dot);
        String minKey = prefix + "min." + limited;
        String maxKey = prefix + "max." + limited;
        boolean hasMin = hasLimit(minKey);
        boolean hasMax = hasLimit(maxKey);
        int min = hasMin ? broker.intValue(minKey) : Integer.MIN_VALUE;
        int max = hasMax ? broker.intValue(maxKey) : Integer.MAX_VALUE;
        if (value < min || value > max) {
            String lowest = min + " (" + minKey + ")";
            String highest = max + " (" + maxKey + ")";
            String allowed = hasMin && hasMax
                    ? "between " + lowest + " and " + highest
                    : hasMin ? "at least " + lowest : "at most " + highest;
            throw new InvalidConfigurationException(
                    "Invalid value " + value + " for configuration " + name + ": must be " + allowed);
        }
    }

    private static boolean hasLimit(String brokerKey) {
        return BrokerConfigs.catalogue().find(brokerKey).isPresent();
    }
}
