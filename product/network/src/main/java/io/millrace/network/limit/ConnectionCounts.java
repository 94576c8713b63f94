package io.millrace.network.limit;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the connections of clients by listener and by address, and compares them with the {@link ConnectionQuota}. If there are
 * several listeners, the first one is protected, because other brokers use it: at the broker's limit, its
 * connections replace those of other listeners. Safe for any thread.
 */
public final class ConnectionCounts {
    private final Map<String, Integer> byListener = new HashMap<>();
    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private ConnectionQuota quota;
    private String firstListener = "";
    private int listeners;
    private int total;

    /** The file descriptors that HTTP connections leave for those that are counted here. */
    private int descriptors = Integer.MAX_VALUE;

    private int httpConnections;

    public ConnectionCounts(ConnectionQuota quota) {
        this.quota = quota;
    }

    public synchronized void updateQuota(ConnectionQuota newQuota) {
        quota = newQuota;
    }

    public synchronized void addListener(String listener) {
        if (listeners++ == 0) {
            firstListener = listener;
        }
    }

    public synchronized boolean isProtected(String listener) {
        return listeners > 1 && listener.equals(firstListener);
    }

    synchronized void add(String listener, InetAddress address) {
        total++;
        byListener.merge(listener, 1, Integer::sum);
        byAddress.merge(address, 1, Integer::sum);
    }

    synchronized void remove(String listener, InetAddress address) {
        total--;
        byListener.merge(listener, -1, Integer::sum);
        byAddress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Whether a listener may accept one more connection. */
    synchronized boolean hasRoom(String listener) {
        return isBelowListenerLimit(listener) && total < quota.max() && total < descriptors;
    }

    synchronized boolean hasRoomFor(InetAddress address) {
        return byAddress.getOrDefault(address, 0) < quota.maxOf(address);
    }

    synchronized boolean takesClients(String listener) {
        return quota.maxOf(listener) > 0;
    }

    synchronized boolean isBelowListenerLimit(String listener) {
        return byListener.getOrDefault(listener, 0) < quota.maxOf(listener);
    }

    /** See {@code NetworkServer}. */
    public synchronized int addHttp(int change, int descriptorsMax) {
        httpConnections += change;
        descriptors = descriptorsMax - httpConnections;
        return descriptors - total;
    }

    /** Number of connections above the broker's limit. */
    public synchronized int excess() {
        return Math.max(0, total - quota.max());
    }

    public synchronized int total() {
        return total;
    }
}
