package io.millrace.replication.follower;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;

/** Sends the fetches of followers to the brokers that lead. Safe for any thread. */
public interface LeaderEndpoints {
    /** Version of fetch requests and responses between brokers. */
    short FETCH_VERSION = 18;

    /**
     * Sends a fetch. Several may be in flight to one leader, and none waits for another's response.
     *
     * @return the response, to be released by the caller. Fails with an {@link java.io.IOException} if there is none,
     *     whether the leader has received the request or not
     */
    CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request);

    /** Returns the endpoints for one of a leader's fetchers. The responses to different fetchers may be received in parallel. */
    default LeaderEndpoints forFetcher(int number) {
        return this;
    }

    /** Whether the first bytes of this response have been received: the leader no longer holds the fetch back. */
    default boolean isArriving(CompletableFuture<FetchedRecords> response) {
        return false;
    }

    /** Time after which a fetch may overtake the one before it. */
    default long overtakeNanos() {
        return TimeUnit.MILLISECONDS.toNanos(10);
    }
}
