package io.millrace.metadata.ratis.election;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Raises the term of a voter that stands for election before it has seen a leader. Thread-safe.
 *
 * <p>Such a voter may run on an older copy of its data directory, or get its vote from one that does. The metadata then has two histories,
 * and counting on from the stored term would use the terms of the other history again. So the voter skips to the number of seconds since
 * 2026, which elections do not outrun. The later history then has the higher terms: a broker with the earlier one cannot depose its leader,
 * and notices the difference. A wrong clock loses only this protection, because Raft is safe with any rising terms.
 */
public final class FirstElection {
    private static final Instant TERM_ZERO = Instant.parse("2026-01-01T00:00:00Z");

    /** Kafka's protocol has 32 bits for the term, and a clock that is far ahead must leave room for later elections. */
    private static final long MAX_SKIPPED_TERM = 1 << 30;

    private final InstantSource clock;
    private final long termAtStart;
    private volatile boolean hasSeenLeader;

    public FirstElection(InstantSource clock) {
        this.clock = clock;
        termAtStart = termOfNow();
    }

    public void leaderSeen() {
        hasSeenLeader = true;
    }

    /** The term from which the voter stands for election. One skip is enough for all voters that have started before it. */
    public long termFrom(long currentTerm) {
        return hasSeenLeader || currentTerm >= termAtStart ? currentTerm : Math.max(termAtStart, termOfNow());
    }

    private long termOfNow() {
        return Math.min(Duration.between(TERM_ZERO, clock.instant()).toSeconds(), MAX_SKIPPED_TERM);
    }
}
