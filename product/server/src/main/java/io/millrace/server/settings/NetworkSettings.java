package io.millrace.server.settings;

import io.millrace.broker.quota.QuotaWindows;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerQuotaKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkConfig.ConnectionLimits;

/** Settings of the client port. */
public final class NetworkSettings {
    private static final int EVENT_LOOPS_MIN = 8;

    private static final long QUEUED_BYTES_MAX = 512 << 20;

    private NetworkSettings() {}

    /** Requests take direct memory, of which the launcher allows as much as of the heap. */
    private static long defaultQueuedBytes(long heapBytes) {
        return Math.clamp(heapBytes / 8, NetworkConfig.DEFAULTS.queuedRequestBytesMax(), QUEUED_BYTES_MAX);
    }

    /** The event loops of all listeners together. */
    public static int eventLoops(ConfigValues values) {
        return eventLoops(values, Runtime.getRuntime().availableProcessors());
    }

    /**
     * The key can only raise the number. Kafka's network threads leave the requests to other threads, so the value in a file that was
     * written for Kafka is too low here.
     */
    public static int eventLoops(ConfigValues values, int cores) {
        int byDefault = Math.max(EVENT_LOOPS_MIN, cores * 3 / 4); // the rest is for appends and flushes
        return Math.min(cores, Math.max(byDefault, values.intValue(BrokerConfigs.NUM_NETWORK_THREADS)));
    }

    /** @param plaintextBrokers whether the brokers of the cluster connect to each other without TLS */
    public static NetworkConfig network(ConfigValues values, boolean plaintextBrokers) {
        NetworkConfig defaults = NetworkConfig.DEFAULTS;
        long queuedBytes = values.longValue(BrokerConfigs.QUEUED_MAX_REQUEST_BYTES);
        long idleMs = values.longValue(BrokerConfigs.CONNECTIONS_MAX_IDLE_MS);
        return new NetworkConfig(
                eventLoops(values),
                values.intValue(BrokerConfigs.SOCKET_REQUEST_MAX_BYTES),
                queuedBytes < 0 ? defaultQueuedBytes(Runtime.getRuntime().maxMemory()) : queuedBytes,
                new ConnectionLimits(
                        defaults.connections().queuedBytesMax(),
                        defaults.connections().requestsMax(),
                        values.intValue(BrokerConfigs.MAX_CONNECTIONS),
                        values.intValue(BrokerConfigs.MAX_CONNECTIONS_PER_IP),
                        idleMs < 0 ? Long.MAX_VALUE : idleMs,
                        defaults.connections().stalledMsMax(),
                        QuotaWindows.of(
                                values.intValue(BrokerQuotaKeys.WINDOWS),
                                values.intValue(BrokerQuotaKeys.WINDOW_SECONDS),
                                values.intValue(BrokerQuotaKeys.CONTROLLER_WINDOWS),
                                values.intValue(BrokerQuotaKeys.CONTROLLER_WINDOW_SECONDS))),
                values.intValue(BrokerConfigs.SOCKET_SEND_BUFFER_BYTES),
                values.intValue(BrokerConfigs.SOCKET_RECEIVE_BUFFER_BYTES),
                plaintextBrokers);
    }
}
