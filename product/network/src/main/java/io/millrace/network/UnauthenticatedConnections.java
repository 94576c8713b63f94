package io.millrace.network;

import io.millrace.network.stats.CloseReason;
import io.netty.channel.Channel;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of a listener that have not authenticated yet: all together, and a quarter of that from one
 * network. A new connection above the limit replaces the oldest one, so that no client can keep others out by opening
 * connections and staying silent. Safe for any thread.
 */
final class UnauthenticatedConnections {
    private static final RateLimitedLogger CLOSES =
            new RateLimitedLogger(LoggerFactory.getLogger(UnauthenticatedConnections.class));

    /**
     * A connection is not replaced before this age, which is more than a normal client needs to authenticate. The new
     * connection is refused instead. Otherwise many clients that connect at once, as after a broker's start, would keep
     * closing each other's connections.
     */
    static final long AGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** One network may have this fraction of the connections. */
    static final int NETWORK_FRACTION = 4;
    /** A client with one IPv6 address can usually use its whole /64 network. */
    private static final int IPV6_NETWORK_BYTES = 8;

    private record Entry(Object network, long acceptedNanos) {}

    private final int max;
    private final LongSupplier nanoTime;
    /** In the order in which they were accepted. Guarded by itself. */
    private final Map<Channel, Entry> connections = new LinkedHashMap<>();

    UnauthenticatedConnections(int max, LongSupplier nanoTime) {
        this.max = max;
        this.nanoTime = nanoTime;
    }

    /** Counts a connection until it is removed or closed. Returns false if there is no room for it. */
    boolean tryAdd(Channel channel, InetAddress address) {
        Entry added = new Entry(network(address), nanoTime.getAsLong());
        Optional<Channel> replaced;
        synchronized (connections) {
            replaced = toReplaceFor(added.network);
            Entry old = replaced.map(connections::get).orElse(null);
            if (old != null && added.acceptedNanos - old.acceptedNanos < AGE_NANOS_MIN) {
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
    void remove(Channel channel) {
        synchronized (connections) {
            connections.remove(channel);
        }
    }

    /** The oldest connection of the network if that has reached its limit, or the oldest of all if there is no room. */
    private Optional<Channel> toReplaceFor(Object network) {
        var sameNetwork = connections.entrySet().stream()
                .filter(entry -> entry.getValue().network.equals(network))
                .map(Map.Entry::getKey)
                .toList();
        if (sameNetwork.size() >= max / NETWORK_FRACTION) {
            return Optional.of(sameNetwork.getFirst());
        }
        return connections.size() < max
                ? Optional.empty()
                : connections.keySet().stream().findFirst();
    }

    /** What limits per client are counted by: an IPv4 address, or an IPv6 network. */
    static Object network(InetAddress address) {
        return address instanceof Inet6Address ? ByteBuffer.wrap(address.getAddress(), 0, IPV6_NETWORK_BYTES) : address;
    }
}
