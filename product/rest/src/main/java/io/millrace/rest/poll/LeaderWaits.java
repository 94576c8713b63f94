package io.millrace.rest.poll;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.millrace.broker.api.Await;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Limits the threads of a pool that wait for overdue responses, so that a leader that hangs does not hold up requests for other leaders. One
 * thread may always wait for each leader, so a slow one is still read. Safe for any thread.
 */
public final class LeaderWaits {
    private final int overdueMax;
    private final long overdueMs;
    /** The leader of each overdue response that a thread waits for. */
    private final Multiset<Integer> overdue = HashMultiset.create();

    LeaderWaits(int overdueMax, long overdueMs) {
        this.overdueMax = overdueMax;
        this.overdueMs = overdueMs;
    }

    synchronized void requireRoom(int leader) throws IOException {
        if (overdue.size() >= overdueMax && overdue.contains(leader)) {
            throw new IOException("earlier requests have waited more than " + overdueMs + " ms for broker " + leader);
        }
    }

    <T> T await(int leader, CompletableFuture<T> response) throws IOException {
        if (Await.response(response.thenApply(_ -> true).completeOnTimeout(false, overdueMs, TimeUnit.MILLISECONDS))) {
            return response.join();
        }
        synchronized (this) {
            requireRoom(leader);
            overdue.add(leader);
        }
        try {
            return Await.response(response);
        } finally {
            synchronized (this) {
                overdue.remove(leader);
            }
        }
    }
}
