package io.millrace.network.user;

import io.millrace.broker.quota.QuotaLimit;
import java.math.BigDecimal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the throttle times that brokers have given users of HTTP ports, who have no connection that could be muted. A wait belongs to one
 * quota on one broker, so a change of that quota ends it, and other pages stay usable. Safe for any thread.
 */
public final class QuotaWaits {
    private record Key(QuotaLimit quota, int broker) {}

    private final Map<Key, Long> untilNanos = new ConcurrentHashMap<>();

    /** @param quota null if the user has none */
    void add(@Nullable QuotaLimit quota, int broker, long waitNanos) {
        if (quota != null && waitNanos > 0) {
            long now = System.nanoTime();
            untilNanos.values().removeIf(until -> until - now <= 0);
            untilNanos.merge(new Key(quota, broker), now + waitNanos, (one, other) -> one - other > 0 ? one : other);
        }
    }

    void requireNone(@Nullable QuotaLimit quota, int broker) throws ThrottledException {
        if (quota != null) {
            long now = System.nanoTime();
            long nanos = untilNanos.getOrDefault(new Key(quota, broker), now) - now;
            if (nanos > 0) {
                String rate =
                        BigDecimal.valueOf(quota.rate()).stripTrailingZeros().toPlainString();
                throw new ThrottledException(
                        quota.owner().key().key() + '=' + rate + " on broker " + broker,
                        Math.ceilDiv(nanos, TimeUnit.SECONDS.toNanos(1)));
            }
        }
    }
}
