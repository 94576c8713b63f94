package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;

/** Broker keys for replication: follower fetches, in-sync replicas and throttles. */
public final class BrokerReplicationKeys {
    public static final String LAG_TIME_MAX_MS = "replica.lag.time.max.ms";
    public static final String COMPARISON_TIMEOUT_MS = "replica.comparison.timeout.ms";
    public static final String FETCHERS = "num.replica.fetchers";
    public static final String FETCH_WAIT_MAX_MS = "replica.fetch.wait.max.ms";
    public static final String FETCH_MIN_BYTES = "replica.fetch.min.bytes";
    public static final String FETCH_MAX_BYTES = "replica.fetch.max.bytes";
    public static final String FETCH_RESPONSE_MAX_BYTES = "replica.fetch.response.max.bytes";
    public static final String FETCH_BACKOFF_MS = "replica.fetch.backoff.ms";
    public static final String SOCKET_TIMEOUT_MS = "replica.socket.timeout.ms";
    public static final String SELECTOR_CLASS = "replica.selector.class";
    public static final String LEADER_THROTTLED_RATE = "leader.replication.throttled.rate";
    public static final String FOLLOWER_THROTTLED_RATE = "follower.replication.throttled.rate";
    public static final String ADDED_REPLICA_RATE = "added.replica.max.bytes.per.second";

    /** The only supported replica selector (KIP-392), under the class name that Kafka configurations use. */
    public static final String RACK_AWARE_SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    private BrokerReplicationKeys() {}

    static List<ConfigKey> replication() {
        return List.of(
                broker(LAG_TIME_MAX_MS, LONG, "30000", ValidValues.any())
                        .doc("Time in milliseconds that a follower can lag before it leaves the in-sync replicas."
                                + " Raise it if replicas often leave and rejoin under load."),
                broker(COMPARISON_TIMEOUT_MS, LONG, "30000", ValidValues.atLeast(0))
                        .doc(
                                "Time in milliseconds that a restarted leader waits for replicas that may have more records,"
                                        + " after all in-sync replicas were down. Raise it before you start a broker from an old copy"
                                        + " of its disk."),
                broker(FETCHERS, INT, "1", ValidValues.atLeast(1))
                        .doc("Number of parallel fetches from this broker to each leader. A broker has at least one for"
                                + " eight cores. Raise it if followers lag although disks and network are not busy.")
                        .clusterWide(),
                broker(FETCH_WAIT_MAX_MS, INT, "500", ValidValues.any())
                        .doc("Maximum time in milliseconds that a follower's fetch waits at the leader for new"
                                + " records. Keep it below replica.lag.time.max.ms."),
                broker(FETCH_MIN_BYTES, INT, "1", ValidValues.any())
                        .doc("Minimum number of bytes that a follower's fetch waits for. Higher values save"
                                + " requests, but delay acknowledgements of producers with acks=all."),
                broker(FETCH_MAX_BYTES, INT, "1048576", ValidValues.atLeast(0))
                        .doc("Maximum number of bytes that a follower fetches from one partition at once; a larger"
                                + " batch is fetched whole. Raise it if followers of busy partitions lag."),
                broker(FETCH_RESPONSE_MAX_BYTES, INT, "10485760", ValidValues.atLeast(0))
                        .doc("Maximum size in bytes of the response to a follower's fetch. Lower it to use less"
                                + " memory; values above 3932160 (3.75 MiB) have the same effect as 3932160."),
                broker(FETCH_BACKOFF_MS, INT, "1000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds before a follower fetches a partition again after an error."
                                + " Lower it to resume replication sooner."),
                broker(SOCKET_TIMEOUT_MS, INT, "30000", ValidValues.any())
                        .doc("Time in milliseconds that a broker waits for the response of another broker. Raise it"
                                + " for slow networks; keep it above replica.fetch.wait.max.ms."),
                broker(SELECTOR_CLASS, STRING, null, ValidValues.any())
                        .doc(
                                "With " + RACK_AWARE_SELECTOR
                                        + ", a consumer that names its rack reads from an in-sync replica there."
                                        + " That is the default of clusters that were created at feature level 11 or later. Set any other value to let all consumers read from leaders."),
                broker(LEADER_THROTTLED_RATE, LONG, "9223372036854775807", ValidValues.atLeast(0))
                        .doc("Maximum rate in bytes per second at which this broker sends records of throttled"
                                + " replicas to followers. Set it during a reassignment to protect clients.")
                        .clusterWide(),
                broker(FOLLOWER_THROTTLED_RATE, LONG, "9223372036854775807", ValidValues.atLeast(0))
                        .doc("Maximum rate in bytes per second at which this broker fetches records of throttled"
                                + " replicas. Set it during a reassignment to protect clients.")
                        .clusterWide(),
                broker(ADDED_REPLICA_RATE, LONG, "9223372036854775807", ValidValues.atLeast(0))
                        .doc("Maximum rate in bytes per second at which this broker copies partitions that are"
                                + " newly assigned to it. Set it to protect clients when replicas are added"
                                + " automatically.")
                        .clusterWide());
    }
}
