package io.millrace.network.limit;

import io.millrace.broker.quota.QuotaWindows;
import io.millrace.system.LeakyBucket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Limits how many connections the listeners accept in a second ({@code max.connection.creation.rate}, KIP-612). Safe for
 * any thread.
 */
public final class AcceptRates {
    private final LongSupplier nanoTime;
    private final double burstSeconds;
    private final LeakyBucket all = new LeakyBucket();
    private final Map<String, LeakyBucket> byListener = new ConcurrentHashMap<>();
    private volatile AcceptLimits limits = AcceptLimits.NONE;

    public AcceptRates(QuotaWindows windows, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.burstSeconds = windows.use();
    }

    public void limit(AcceptLimits newLimits) {
        limits = newLimits;
    }

    /** Counts an accepted connection. */
    void accepted(String listener) {
        var _ = count(listener, 1, true);
    }

    /**
     * Returns how long a listener has to wait before it accepts another connection, in ns.
     *
     * @param isProtected whether only the listener's own limit applies
     */
    long delayNanos(String listener, boolean isProtected) {
        return count(listener, 0, !isProtected);
    }

    private long count(String listener, int connections, boolean limitOfAll) {
        AcceptLimits now = limits;
        long delay = 0;
        if (limitOfAll && now.all() < Integer.MAX_VALUE) {
            delay = all.add(connections, now.all(), burstSeconds, nanoTime.getAsLong());
        }
        if (now.of(listener) < Integer.MAX_VALUE) {
            LeakyBucket ofListener = byListener.computeIfAbsent(listener, _ -> new LeakyBucket());
            delay = Math.max(delay, ofListener.add(connections, now.of(listener), burstSeconds, nanoTime.getAsLong()));
        }
        return delay;
    }
}
