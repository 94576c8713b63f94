package io.millrace.replication.follower;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Tracks the appends of one fetch response, and releases its buffer when all of them are written. The next fetch may be
 * sent then if the leader is known to have more records. Otherwise it waits until these are durable, so that it can
 * report them. Safe for any thread.
 */
final class FetchResponseAppends {
    private final FetchedRecords response;
    private final Consumer<FetchResponseAppends> onReady;
    /** Both counts include one for the response itself, until {@link #allAdded}. */
    private final AtomicInteger unwritten = new AtomicInteger(1);

    private final AtomicInteger uncompleted = new AtomicInteger(1);
    private volatile boolean leaderHasMore;
    private volatile boolean detached;

    /**
     * @param onReady called when the next fetch may be sent. After {@link #detach}, also for each append that completes
     */
    FetchResponseAppends(FetchedRecords response, Consumer<FetchResponseAppends> onReady) {
        this.response = response;
        this.onReady = onReady;
    }

    void add() {
        unwritten.incrementAndGet();
        uncompleted.incrementAndGet();
    }

    void allAdded() {
        completed();
        written();
    }

    /** The leader's high watermark is beyond the records of this response. */
    void leaderHasMore() {
        leaderHasMore = true;
    }

    /** The next fetch was sent without waiting for these appends. */
    void detach() {
        detached = true;
    }

    /** One append no longer needs the buffer. */
    void written() {
        if (unwritten.decrementAndGet() == 0) {
            response.release();
            if (leaderHasMore) {
                onReady.accept(this);
            }
        }
    }

    /** One append is durable, or has failed. */
    void completed() {
        if (uncompleted.decrementAndGet() == 0 || detached) {
            onReady.accept(this);
        }
    }
}
