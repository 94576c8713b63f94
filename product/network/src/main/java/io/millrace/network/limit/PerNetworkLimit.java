package io.millrace.network.limit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Limits how much work clients can cause at a time: all together, and those of one network. Safe for any thread. */
public final class PerNetworkLimit {
    private final int max;
    private final int maxPerNetwork;
    private final AtomicInteger total = new AtomicInteger();
    private final Map<Object, Integer> byNetwork = new ConcurrentHashMap<>();

    public PerNetworkLimit(int max, int maxPerNetwork) {
        this.max = max;
        this.maxPerNetwork = maxPerNetwork;
    }

    /**
     * Counts one piece of work, unless a limit is reached.
     *
     * @param network as {@code Requester.at} returns it
     */
    public boolean tryAdd(Object network) {
        if (total.incrementAndGet() > max) {
            total.decrementAndGet();
            return false;
        }
        if (byNetwork.merge(network, 1, Integer::sum) > maxPerNetwork) {
            remove(network);
            return false;
        }
        return true;
    }

    public void remove(Object network) {
        total.decrementAndGet();
        byNetwork.computeIfPresent(network, (_, count) -> count == 1 ? null : count - 1);
    }
}
