package io.millrace.server.settings;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.config.keys.BrokerReplicationKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import io.millrace.replication.follower.ReplicationConfig.Selector;

/** Settings of replication. */
public final class ReplicationSettings {
    /**
     * The allocator does not pool larger buffers: the operating system would have to clear new memory for each
     * response.
     */
    private static final int POOLED_BYTES_MAX = (4 << 20) - (256 << 10);

    /** The thread that receives from one leader is busy when the whole broker uses about so many cores. */
    private static final int CORES_PER_FETCHER = 8;

    private ReplicationSettings() {}

    /** The fetchers for each leader. */
    static int fetchers(ConfigValues values) {
        return fetchers(values, Runtime.getRuntime().availableProcessors());
    }

    public static int fetchers(ConfigValues values, int cores) {
        return Math.max(cores / CORES_PER_FETCHER, values.intValue(BrokerReplicationKeys.FETCHERS));
    }

    public static ReplicationConfig replication(ConfigValues values) {
        Selector selector = values.find(BrokerReplicationKeys.SELECTOR_CLASS)
                .filter(name -> !name.equals(""))
                .map(name -> name.equals(BrokerReplicationKeys.RACK_AWARE_SELECTOR) ? Selector.RACK : Selector.LEADER)
                .orElse(Selector.DEFAULT);
        return new ReplicationConfig(
                values.longValue(BrokerReplicationKeys.LAG_TIME_MAX_MS),
                fetchers(values),
                new FetchLimits(
                        values.intValue(BrokerReplicationKeys.FETCH_WAIT_MAX_MS),
                        values.intValue(BrokerReplicationKeys.FETCH_MIN_BYTES),
                        values.intValue(BrokerReplicationKeys.FETCH_MAX_BYTES),
                        Math.min(POOLED_BYTES_MAX, values.intValue(BrokerReplicationKeys.FETCH_RESPONSE_MAX_BYTES))),
                values.intValue(BrokerReplicationKeys.FETCH_BACKOFF_MS),
                selector,
                values.longValue(BrokerReplicationKeys.COMPARISON_TIMEOUT_MS),
                values.intValue(BrokerConfigs.BROKER_SESSION_TIMEOUT_MS));
    }

    /** How long to wait for a response of another broker. */
    public static int responseMsMax(ConfigValues values) {
        return values.intValue(BrokerReplicationKeys.SOCKET_TIMEOUT_MS);
    }

    /**
     * Limits in bytes per second.
     *
     * @param leader for throttled replicas, as sent by leaders: {@code leader.replication.throttled.rate}
     * @param follower for throttled replicas, as received by followers: {@code follower.replication.throttled.rate}
     * @param addedReplicas for replicas that are being added: {@code added.replica.max.bytes.per.second}
     * @param automaticMoves for replicas that the controller adds by itself: {@code auto.move.max.bytes.per.second}
     * @param logDirMoves between log directories: {@code replica.alter.log.dirs.io.max.bytes.per.second}
     */
    public record Throttles(long leader, long follower, long addedReplicas, long automaticMoves, long logDirMoves) {
        public static Throttles of(ConfigValues values) {
            return new Throttles(
                    values.longValue(BrokerReplicationKeys.LEADER_THROTTLED_RATE),
                    values.longValue(BrokerReplicationKeys.FOLLOWER_THROTTLED_RATE),
                    values.longValue(BrokerReplicationKeys.ADDED_REPLICA_RATE),
                    values.longValue(BrokerMoveKeys.MOVE_RATE),
                    values.longValue(BrokerConfigs.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND));
        }
    }
}
