package io.millrace.quorum.ratis;

import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.QuorumLogState.Outcome;
import io.millrace.quorum.ratis.state.SubmissionSessions.Session;
import io.millrace.system.Backoff;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.ratis.protocol.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * Commands of this broker that are not applied yet. A thread of its own sends them to the leader in order. After a failure a command is sent again,
 * until it is applied here or times out. Its session and sequence ensure that it takes effect only once. Thread-safe.
 */
final class PendingCommands {
    private static final Backoff BACKOFF = new Backoff(20, 320);
    private static final Pending END =
            new Pending(0, QuorumEntry.ANY_TERM, ByteBuffer.allocate(0), 0, new CompletableFuture<>());

    private final String peer;
    private final Sender sender;
    private final ScheduledExecutorService timer;
    private final Duration timeout;
    private final RatisSettings.Limits limits;
    private final BlockingQueue<Pending> outgoing = new LinkedBlockingQueue<>();
    /** Guards everything below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final NavigableMap<Long, Pending> pending = new TreeMap<>();
    private long session = System.currentTimeMillis();
    private ClientId client = ClientId.randomId();
    private long nextSequence = 1;
    private long pendingBytes;
    private @Nullable ApiException closeReason;

    /** Sends entries to the leader. */
    interface Sender {
        /** The future completes when the leader has ordered the entry. If it fails, the entry may have been ordered anyway. */
        CompletableFuture<Void> send(ByteBuffer entry, ClientId client, long call);
    }

    private record Pending(
            long sequence, long term, ByteBuffer command, long deadlineNanos, CompletableFuture<Applied> future) {
        boolean isExpired(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }
    }

    PendingCommands(RatisSettings settings, Sender sender, ScheduledExecutorService timer) {
        peer = settings.self();
        timeout = settings.timing().submit();
        limits = settings.limits();
        this.sender = sender;
        this.timer = timer;
    }

    void start() {
        Thread.ofPlatform().daemon().name("metadata-submissions").start(this::run);
    }

    /**
     * @param command empty if only its position in the log matters
     * @param term see {@link QuorumEntry.Submission}
     */
    CompletableFuture<Applied> submit(ByteBuffer command, long term) {
        lock.lock();
        try {
            if (closeReason != null) {
                return CompletableFuture.failedFuture(closeReason);
            }
            if (pending.size() >= limits.pendingCommands()
                    || pendingBytes + command.remaining() > limits.pendingBytes()) {
                return CompletableFuture.failedFuture(
                        new TimeoutException("Too many metadata changes are pending. Try again later"));
            }
            Pending next = new Pending(
                    nextSequence++, term, command, System.nanoTime() + timeout.toNanos(), new CompletableFuture<>());
            pending.put(next.sequence, next);
            pendingBytes += command.remaining();
            outgoing.add(next);
            return next.future;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            for (Pending next = outgoing.take(); !next.equals(END); next = outgoing.take()) {
                send(next, BACKOFF.firstMs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record Transmission(ByteBuffer entry, ClientId client) {}

    private void send(Pending next, long backoffMs) {
        Transmission transmission = transmission(next);
        if (transmission == null) {
            return;
        }
        var _ = sender.send(transmission.entry, transmission.client, next.sequence)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        retry(next, backoffMs);
                    }
                });
    }

    /** Encodes the entry for each attempt, because the session and the first pending sequence may have changed. Null if it is not pending. */
    private @Nullable Transmission transmission(Pending next) {
        lock.lock();
        try {
            if (closeReason != null || !pending.containsKey(next.sequence)) {
                return null;
            }
            QuorumEntry.Submission entry = new QuorumEntry.Submission(
                    peer, session, next.sequence, pending.firstKey(), next.term, next.command);
            return new Transmission(ByteBuffer.wrap(QuorumEntryCodec.encode(entry)), client);
        } finally {
            lock.unlock();
        }
    }

    private void retry(Pending next, long backoffMs) {
        if (!timer.isShutdown()) {
            var _ = timer.schedule(() -> send(next, BACKOFF.nextMs(backoffMs)), backoffMs, TimeUnit.MILLISECONDS);
        }
    }

    /** Called when any broker's entry has been applied here, on the applying thread. */
    void applied(QuorumEntry.Submission entry, Outcome outcome) {
        if (!entry.peer().equals(peer)) {
            return;
        }
        if (outcome instanceof Outcome.StaleSession stale) {
            startSessionAfter(entry.session(), stale.newestSession());
            return;
        }
        Pending applied = remove(entry.session(), entry.sequence());
        if (applied != null) {
            complete(applied, outcome);
        }
    }

    private static void complete(Pending applied, Outcome outcome) {
        switch (outcome) {
            case Outcome.Completed completed -> applied.future.complete(completed.applied());
            case Outcome.Failed failed -> applied.future.completeExceptionally(failed.exception());
            case Outcome.Duplicate duplicate -> applied.future.completeExceptionally(unknownResult());
            case Outcome.StaleSession stale -> throw new IllegalStateException(stale.toString());
            case Outcome.Heartbeat heartbeat -> throw new IllegalStateException(heartbeat.toString());
        }
    }

    private static TimeoutException unknownResult() {
        return new TimeoutException(
                "The metadata change was applied, but this broker received it in a snapshot, which does not have its"
                        + " result");
    }

    private @Nullable Pending remove(long ofSession, long sequence) {
        lock.lock();
        try {
            return ofSession == session ? remove(sequence) : null;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Pending remove(long sequence) {
        @Nullable Pending removed = pending.remove(sequence);
        if (removed != null) {
            pendingBytes -= removed.command.remaining();
        }
        return removed;
    }

    /** The clock of this broker has gone back since its last start, so the session was too low. Sends all commands again in a new one. */
    private void startSessionAfter(long staleSession, long newestSession) {
        lock.lock();
        try {
            if (staleSession == session) {
                session = newestSession + 1;
                client = ClientId.randomId();
                outgoing.addAll(pending.values());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Fails the commands that the leader's snapshot contains, because their results are unknown. Called on the applying thread. */
    void snapshotLoaded(QuorumLogState state) {
        Session known = state.sessions().of(peer);
        List<Pending> completed = new ArrayList<>();
        lock.lock();
        try {
            if (known.id() == session) {
                for (long sequence : List.copyOf(pending.keySet())) {
                    if (known.isCompleted(sequence)) {
                        completed.add(remove(sequence));
                    }
                }
            }
        } finally {
            lock.unlock();
        }
        completed.forEach(each -> each.future.completeExceptionally(unknownResult()));
    }

    /** Fails the commands that have timed out. */
    void expire() {
        long now = System.nanoTime();
        List<Pending> expired = new ArrayList<>();
        lock.lock();
        try {
            for (Pending each : List.copyOf(pending.values())) {
                if (each.isExpired(now)) {
                    expired.add(each);
                    var _ = remove(each.sequence);
                }
            }
        } finally {
            lock.unlock();
        }
        expired.forEach(each -> each.future.completeExceptionally(
                new TimeoutException("The metadata quorum did not confirm the change within " + timeout.toSeconds()
                        + " s. It may still be applied. Is a majority of the voters running? See:"
                        + " millrace cluster status")));
    }

    /** Fails all pending and later commands. */
    void close(ApiException reason) {
        List<Pending> rest;
        lock.lock();
        try {
            if (closeReason != null) {
                return;
            }
            closeReason = reason;
            rest = List.copyOf(pending.values());
            pending.clear();
            outgoing.add(END);
        } finally {
            lock.unlock();
        }
        rest.forEach(each -> each.future.completeExceptionally(reason));
    }
}
