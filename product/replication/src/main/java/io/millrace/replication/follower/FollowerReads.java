package io.millrace.replication.follower;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchRequestData;

/**
 * Shortens the wait of this broker's fetches while consumers read from its followers. Such a consumer sees a record when the next response tells
 * the follower that all in-sync replicas have it. Safe for any thread.
 */
public final class FollowerReads implements LeaderEndpoints {
    private static final int WAIT_MS_MAX = 50;
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LeaderEndpoints leaders;
    private final LongSupplier nanoTime;
    private final AtomicLong lastReadNanos;

    public FollowerReads(LeaderEndpoints leaders, LongSupplier nanoTime) {
        this(leaders, nanoTime, new AtomicLong(nanoTime.getAsLong() - RECENT_NANOS));
    }

    private FollowerReads(LeaderEndpoints leaders, LongSupplier nanoTime, AtomicLong lastReadNanos) {
        this.leaders = leaders;
        this.nanoTime = nanoTime;
        this.lastReadNanos = lastReadNanos;
    }

    /** Notes that a consumer reads from a follower. */
    public void read() {
        lastReadNanos.set(nanoTime.getAsLong());
    }

    @Override
    public CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request) {
        if (nanoTime.getAsLong() - lastReadNanos.get() < RECENT_NANOS) {
            request.setMaxWaitMs(Math.min(WAIT_MS_MAX, request.maxWaitMs()));
        }
        return leaders.fetch(leaderId, request);
    }

    @Override
    public LeaderEndpoints forFetcher(int number) {
        return new FollowerReads(leaders.forFetcher(number), nanoTime, lastReadNanos);
    }

    @Override
    public boolean isArriving(CompletableFuture<FetchedRecords> response) {
        return leaders.isArriving(response);
    }
}
