package io.millrace.network.limit;

import java.net.InetAddress;
import java.util.Map;

/**
 * Limits on the number of connections.
 *
 * @param max {@code max.connections}: above it, new connections wait until others are closed
 * @param byListener the same for single listeners, by name: {@code listener.name.NAME.max.connections}
 * @param perAddress {@code max.connections.per.ip}: above it, new connections are closed
 * @param addressOverrides {@code max.connections.per.ip.overrides}
 * @param rates {@code max.connection.creation.rate}: above it, new connections wait
 */
public record ConnectionQuota(
        int max,
        Map<String, Integer> byListener,
        int perAddress,
        Map<InetAddress, Integer> addressOverrides,
        AcceptLimits rates) {
    /** A quota without exceptions for single listeners or addresses. */
    public ConnectionQuota(int max, int perAddress) {
        this(max, Map.of(), perAddress, Map.of(), AcceptLimits.NONE);
    }

    int maxOf(InetAddress address) {
        return addressOverrides.getOrDefault(address, perAddress);
    }

    int maxOf(String listener) {
        return byListener.getOrDefault(listener, Integer.MAX_VALUE);
    }
}
