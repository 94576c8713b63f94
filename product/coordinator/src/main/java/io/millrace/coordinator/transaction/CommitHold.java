package io.millrace.coordinator.transaction;

import io.millrace.coordinator.WakeTimer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the commits of transactions for a moment, so that a restore point or a standby can read the ends of partitions while no new markers are
 * written. Aborts are not delayed. Safe for any thread.
 */
public final class CommitHold {
    private final WakeTimer timer;
    private final List<Runnable> waiting = new ArrayList<>();
    private final Set<Held> holds = new HashSet<>();

    CommitHold(WakeTimer timer) {
        this.timer = timer;
    }

    /** One uninterrupted hold. */
    public final class Held {
        private Held() {}

        /** Ends this hold. Returns false if the hold had ended already. */
        public boolean release() {
            return end(this);
        }
    }

    /** Starts a hold. All earlier commits are in the queues of their shards when it returns. Commits proceed when all holds have ended. */
    public synchronized Held start(long limitMs) {
        Held started = new Held();
        holds.add(started);
        var _ = timer.schedule(limitMs, started::release);
        return started;
    }

    private synchronized boolean end(Held ending) {
        if (!holds.remove(ending)) {
            return false;
        }
        if (holds.isEmpty()) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
        return true;
    }

    /** @param commit queues the commit for its shard. It runs under the lock, so that no hold starts in between */
    synchronized <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> commit) {
        if (holds.isEmpty()) {
            return commit.get();
        }
        CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
        waiting.add(() -> released.complete(null));
        return released.thenCompose(_ -> commit.get());
    }
}
