package io.millrace.replication.tiered;

import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.RemoteHistory;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.Tiering.RemoteRange;
import io.millrace.system.Backoff;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Restarts logs at the end of their remote records, with the leader epochs and producers from there (KIP-1023). Has no thread,
 * and no timer unless a leader waits for the store.
 */
public final class LogRestarts {
    private static final Logger LOG = LoggerFactory.getLogger(LogRestarts.class);
    private static final Backoff BACKOFF = new Backoff(100, 5_000);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Optional<RemoteCopies>> copies;
    private final ScheduledExecutorService scheduler;
    private final LongSupplier nanoTime;
    private final Set<Partition> catchingUp = ConcurrentHashMap.newKeySet();
    private final AtomicLong nextWarningNanos;
    private volatile boolean closed;

    /** @param copies empty on a broker without an object store */
    public LogRestarts(
            Supplier<Optional<RemoteCopies>> copies, ScheduledExecutorService scheduler, LongSupplier nanoTime) {
        this.copies = copies;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.nextWarningNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** Makes one attempt for a follower. */
    public CompletableFuture<Void> restart(Partition partition, int leaderEpoch) {
        return partition
                .logAfterTruncation()
                .thenCompose(log -> restart(partition, log, leaderEpoch))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        report(partition, ErrorMapping.cause(failure));
                    }
                });
    }

    private CompletableFuture<Void> restart(Partition partition, PartitionLog log, int leaderEpoch) {
        long end = log.end().offset();
        RemoteRange remote = RemoteHistory.range(log);
        return snapshot(partition, remote)
                // A log that has changed meanwhile may have acknowledged records.
                .thenCompose(snapshot -> partition.truncate(
                        leaderEpoch,
                        _ -> log.end().offset() == end
                                ? restart(log, remote, snapshot)
                                : CompletableFuture.completedFuture(log.end())))
                .thenRun(() -> {});
    }

    private CompletableFuture<Optional<LogSnapshot>> snapshot(Partition partition, RemoteRange remote) {
        if (remote.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return copies.get()
                .map(store -> store.snapshot(partition.id()))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException(
                        "this broker has no remote.storage.url. Set that of the other brokers, and restart it")));
    }

    private static CompletableFuture<LogPosition> restart(
            PartitionLog log, RemoteRange remote, Optional<LogSnapshot> snapshot) {
        if (snapshot.isEmpty() && !remote.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("its remote records have just been deleted"));
        }
        long offset = snapshot.map(LogSnapshot::offset).orElse(remote.endOffset());
        LOG.info(
                "{}: continuing at offset {}, the end of the remote records. The local log ended at {}",
                log.partition().topicPartition(),
                offset,
                log.end().offset());
        return snapshot.isPresent() ? log.restart(snapshot.get()) : log.restart(offset);
    }

    /** Thousands of partitions may wait for the same store, so few failures are warnings. */
    private void report(Partition partition, Throwable cause) {
        long now = nanoTime.getAsLong();
        long due = nextWarningNanos.get();
        boolean warns = !closed
                && !(cause instanceof FencedLeaderEpochException || cause instanceof NotLeaderOrFollowerException)
                && !ErrorMapping.isLogDeleted(cause)
                && now - due >= 0
                && nextWarningNanos.compareAndSet(due, now + WARNING_INTERVAL_NANOS);
        LOG.atLevel(warns ? Level.WARN : Level.DEBUG)
                .log(
                        "{}: cannot continue at the end of the remote records, so {}; retrying. The cause: {}",
                        partition.id().topicPartition(),
                        partition.isBehindRemote()
                                ? "this leader rejects requests"
                                : "this replica may stay out of sync",
                        cause.getMessage());
    }

    /** Makes attempts for a leader, as long as {@link Partition#isBehindRemote} holds. */
    public void catchUp(Partition partition) {
        if (catchingUp.add(partition)) {
            schedule(partition, 0);
        }
    }

    private void schedule(Partition partition, long pauseMs) {
        try {
            var _ = scheduler.schedule(() -> attempt(partition, pauseMs), pauseMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException shutdown) {
            LOG.debug("The broker is shutting down: {} does not catch up", partition.id());
        }
    }

    private void attempt(Partition partition, long pauseMs) {
        int leaderEpoch = partition.leaderEpoch();
        if (closed) {
            return;
        }
        if (partition.isBehindRemote()) {
            var _ = restart(partition, leaderEpoch)
                    .whenComplete((_, _) -> schedule(partition, BACKOFF.nextMs(pauseMs)));
            return;
        }
        catchingUp.remove(partition);
        if (partition.isBehindRemote()) {
            catchUp(partition);
        }
    }

    public void close() {
        closed = true;
    }
}
