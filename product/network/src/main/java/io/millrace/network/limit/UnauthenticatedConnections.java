package io.millrace.network.limit;

import io.millrace.network.stats.CloseReason;
import io.millrace.security.admission.Requester;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of a listener that have not authenticated yet: all together, and a quarter of that from one
 * network. A new connection above the limit replaces an older one, so that no client can keep others out by opening
 * connections and staying silent. Safe for any thread.
 */
public final class UnauthenticatedConnections {
    private static final RateLimitedLogger CLOSES =
            new RateLimitedLogger(LoggerFactory.getLogger(UnauthenticatedConnections.class));

    /** A connection is not replaced before this age, which is more than a normal client needs to authenticate. The new one is refused instead. */
    static final long AGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /**
     * The same for all but the newest connections. Logins are slow when many clients connect to a broker that has just started. If each
     * were replaced after a second, none would ever finish.
     */
    static final long SLOW_LOGIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** This fraction of the connections counts as the newest. */
    private static final int NEWEST_FRACTION = 8;

    /** One network may have this fraction of the connections. */
    public static final int NETWORK_FRACTION = 4;

    private record Entry(Channel channel, Object network, long acceptedNanos) {}

    private final int max;
    private final LongSupplier nanoTime;
    /** In the order in which they were accepted. Guarded by itself. */
    private final Map<Channel, Entry> connections = new LinkedHashMap<>();

    public UnauthenticatedConnections(int max, LongSupplier nanoTime) {
        this.max = max;
        this.nanoTime = nanoTime;
    }

    /** Counts a connection until it is removed or closed. Returns false if there is no room for it. */
    public boolean tryAdd(Channel channel, InetAddress address) {
        Entry added = new Entry(channel, Requester.at(address), nanoTime.getAsLong());
        Optional<Channel> replaced;
        synchronized (connections) {
            List<Entry> full = sharingFullLimit(added.network);
            replaced = full.isEmpty() ? Optional.empty() : toReplace(full, added.acceptedNanos);
            if (!full.isEmpty() && replaced.isEmpty()) {
                return false;
            }
            replaced.ifPresent(connections::remove);
            connections.put(channel, added);
        }
        var _ = channel.closeFuture().addListener(_ -> remove(channel));
        replaced.ifPresent(UnauthenticatedConnections::close);
        return true;
    }

    private static void close(Channel channel) {
        CLOSES.info(
                "Closed the connection from {}: {}",
                channel.remoteAddress(),
                "it has not authenticated, and there are too many such connections");
        CloseReason.CONNECTION_LIMIT.mark(channel);
        var _ = channel.close();
    }

    /** Stops counting a connection that has authenticated. */
    public void remove(Channel channel) {
        synchronized (connections) {
            connections.remove(channel);
        }
    }

    /** The connections of the network if that has reached its limit, or all if there is no room, or else none. The oldest first. */
    private List<Entry> sharingFullLimit(Object network) {
        List<Entry> sameNetwork = connections.values().stream()
                .filter(entry -> entry.network.equals(network))
                .toList();
        if (sameNetwork.size() >= max / NETWORK_FRACTION) {
            return sameNetwork;
        }
        return connections.size() < max ? List.of() : List.copyOf(connections.values());
    }

    private static Optional<Channel> toReplace(List<Entry> entries, long nowNanos) {
        if (nowNanos - entries.getFirst().acceptedNanos >= SLOW_LOGIN_NANOS) {
            return Optional.of(entries.getFirst().channel);
        }
        Entry recent = entries.get(entries.size() - Math.ceilDiv(entries.size(), NEWEST_FRACTION));
        return nowNanos - recent.acceptedNanos >= AGE_NANOS_MIN ? Optional.of(recent.channel) : Optional.empty();
    }
}
