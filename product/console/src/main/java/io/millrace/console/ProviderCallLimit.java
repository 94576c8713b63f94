package io.millrace.console;

import io.millrace.protocol.state.BoundedCache;
import io.millrace.system.LeakyBucket;

/** Limits the requests to the identity provider that each client, and all of them together, can cause. Safe for any thread. */
final class ProviderCallLimit {
    static final int PER_SECOND = 5;
    static final int BURST = 50;

    /** All clients together get the rate and the burst of this many. */
    static final int CLIENTS = 4;

    private static final int ENTRY_BYTES = 200;

    private final BoundedCache<String, LeakyBucket> clients = new BoundedCache<>(256 << 10);
    private final LeakyBucket all = new LeakyBucket();

    /** Counts a request, unless it is above a limit. */
    synchronized boolean tryAdd(String client, long nowNanos) {
        LeakyBucket own = clients.get(client);
        if (own == null) {
            own = new LeakyBucket();
            clients.put(client, own, ENTRY_BYTES + 2L * client.length());
        }
        return own.tryAdd(1, PER_SECOND, BURST, nowNanos) == 0
                && all.tryAdd(1, CLIENTS * PER_SECOND, CLIENTS * BURST, nowNanos) == 0;
    }
}
