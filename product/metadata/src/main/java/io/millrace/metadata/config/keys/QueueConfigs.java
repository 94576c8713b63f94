package io.millrace.metadata.config.keys;

import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.time.Duration;
import java.util.List;

/** The keys of share groups that Kafka does not have: back-off, delay and key order. */
public final class QueueConfigs {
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

    private QueueConfigs() {}

    private static ConfigKey time(String name, String defaultValue) {
        return ConfigKey.group(name, LONG, defaultValue, ValidValues.between(0, WAIT_MS_MAX));
    }

    static List<ConfigKey> keys() {
        return List.of(BACKOFF_MS, BACKOFF_MAX_MS, DELAY_MS, ORDER, WAITING_RECORDS_MAX);
    }

    public static boolean isKey(String name) {
        return keys().stream().anyMatch(key -> key.name().equals(name));
    }
}
