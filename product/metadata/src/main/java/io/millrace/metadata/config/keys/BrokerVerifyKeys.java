package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;

import java.util.List;

/** Broker keys for the background check of logs. */
public final class BrokerVerifyKeys {
    public static final String INTERVAL_MS = "log.verify.interval.ms";
    public static final String BYTES_PER_SECOND = "log.verify.bytes.per.second";

    private BrokerVerifyKeys() {}

    static List<ConfigKey> backgroundCheck() {
        return List.of(
                broker(INTERVAL_MS, LONG, "86400000", ValidValues.atLeast(-1))
                        .doc("Minimum time in milliseconds between the starts of two background checks, which read"
                                + " all segments and indexes to find damage; -1 turns them off. Raise it if reads"
                                + " from the disks cost money.")
                        .clusterWide(),
                broker(BYTES_PER_SECOND, LONG, "8388608", ValidValues.atLeast(1))
                        .doc("Maximum rate in bytes per second at which the background check reads. The default"
                                + " covers 5 TB in a week. Raise it for larger brokers, lower it for slow disks.")
                        .clusterWide());
    }
}
