package io.millrace.server.settings;

import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerQuotaKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.ConnectionOverrides;
import io.millrace.network.NetworkServer;
import io.millrace.network.limit.AcceptLimits;
import io.millrace.network.limit.ConnectionQuota;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the dynamic connection quotas. Called on the metadata log's thread; resolves host names on another one,
 * because that blocks.
 */
public final class ConnectionQuotaUpdates implements Consumer<ConfigValues> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionQuotaUpdates.class);

    private final List<String> listeners;
    private final NetworkServer network;
    private final int openFilesMax;
    private final Executor blocking;
    private volatile @Nullable ConfigValues latest;

    /**
     * @param listeners names of the listeners
     * @param openFilesMax how many connections the limit of open files allows
     */
    public ConnectionQuotaUpdates(List<String> listeners, NetworkServer network, int openFilesMax, Executor blocking) {
        this.listeners = listeners;
        this.network = network;
        this.openFilesMax = openFilesMax;
        this.blocking = blocking;
    }

    @Override
    public void accept(ConfigValues values) {
        latest = values;
        blocking.execute(this::applyLatest);
    }

    /** Always uses the latest values, since updates may run in any order. */
    private synchronized void applyLatest() {
        @Nullable ConfigValues values = latest;
        if (values != null) {
            network.updateQuota(quota(values));
        }
    }

    private ConnectionQuota quota(ConfigValues values) {
        return new ConnectionQuota(
                Math.min(openFilesMax, values.intValue(BrokerConfigs.MAX_CONNECTIONS)),
                byListener(values, listeners, BrokerConfigs.MAX_CONNECTIONS),
                values.intValue(BrokerConfigs.MAX_CONNECTIONS_PER_IP),
                addressOverrides(values),
                acceptLimits(values, listeners));
    }

    /** The limits of new connections in a second. */
    public static AcceptLimits acceptLimits(ConfigValues values, List<String> listeners) {
        return new AcceptLimits(
                values.intValue(BrokerQuotaKeys.CONNECTION_RATE),
                byListener(values, listeners, BrokerQuotaKeys.CONNECTION_RATE));
    }

    private static Map<String, Integer> byListener(ConfigValues values, List<String> listeners, String key) {
        Map<String, Integer> limits = new HashMap<>();
        for (String listener : listeners) {
            limits.put(listener, values.intValue(ListenerKeys.name(listener, key)));
        }
        return Map.copyOf(limits);
    }

    private static Map<InetAddress, Integer> addressOverrides(ConfigValues values) {
        Map<InetAddress, Integer> overrides = new HashMap<>();
        ConnectionOverrides.parse(values.string(BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES))
                .forEach((host, max) -> {
                    try {
                        overrides.put(InetAddress.getByName(host), max);
                    } catch (UnknownHostException e) {
                        LOG.warn(
                                "Ignoring the limit of host {} in {}: the name does not resolve",
                                host,
                                BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES,
                                e);
                    }
                });
        return Map.copyOf(overrides);
    }
}
