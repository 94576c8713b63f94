package io.millrace.quorum.ratis.election;

import java.time.Duration;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides by which factor a voter multiplies its configured timeouts. A vote needs several flushes, and a candidate ignores votes that arrive
 * after its election timeout. So the factor rises if requests took longer than that timeout in two terms since the last stable leader. It
 * returns to 1 when requests are fast again. A dead or unreachable peer changes nothing. Times are nanoseconds. Thread-safe.
 */
public final class ElectionTimeouts {
    private static final int MAX_FACTOR = 30;

    /** A leader is stable after this many election timeouts. */
    private static final int STABLE_TIMEOUTS = 5;

    /** The factor returns to 1 after this many configured timeouts with only fast requests. */
    private static final int FAST_TIMEOUTS = 60;

    /** A request is fast if this many fit into the configured timeout, as the flushes of one election must. */
    private static final int FAST_REQUESTS = 4;

    private static final int SLOW_TERMS = 2;
    private static final long NO_TERM = -1;

    private final long configuredNanos;

    /** The longest request of the last slow terms after {@link #stableTerm}. */
    private final NavigableMap<Long, Long> slowTerms = new TreeMap<>();

    private int factor = 1;
    private long stableTerm = NO_TERM;
    private long ledTerm = NO_TERM;
    private long ledSinceNanos;
    private long fastSinceNanos;

    /** @param configured the shortest election timeout at factor 1 */
    public ElectionTimeouts(Duration configured) {
        configuredNanos = configured.toNanos();
    }

    /** Records a request for a vote or an append that this voter has answered, or that a peer has answered for it. */
    public synchronized void answered(long term, long startNanos, long endNanos) {
        long nanos = endNanos - startNanos;
        if (nanos * FAST_REQUESTS > configuredNanos) {
            fastSinceNanos = endNanos;
        }
        if (nanos > factor * configuredNanos && term > stableTerm) {
            slowTerms.merge(term, nanos, Math::max);
            if (slowTerms.size() > SLOW_TERMS) {
                slowTerms.pollFirstEntry();
            }
        }
    }

    /** Called regularly while the voter knows a leader. */
    public synchronized void withLeader(long term, long nowNanos) {
        if (term != ledTerm) {
            ledTerm = term;
            ledSinceNanos = nowNanos;
        } else if (nowNanos - ledSinceNanos >= STABLE_TIMEOUTS * configuredNanos * factor) {
            stableTerm = term;
            slowTerms.clear();
            if (nowNanos - fastSinceNanos >= FAST_TIMEOUTS * configuredNanos) {
                factor = 1;
            }
        }
    }

    /** Called regularly while the voter knows no leader. */
    public synchronized void withoutLeader() {
        ledTerm = NO_TERM;
        if (slowTerms.size() == SLOW_TERMS) {
            // The shorter one, because a single pause of a process says nothing about the next election.
            long needed = 2 * Collections.min(slowTerms.values());
            factor = Math.clamp(Math.ceilDiv(needed, configuredNanos), factor, MAX_FACTOR);
            slowTerms.clear();
        }
    }

    public synchronized int factor() {
        return factor;
    }

    /** Whether requests have taken longer than the configured timeout. */
    public synchronized boolean areRequestsSlow() {
        return factor > 1 || !slowTerms.isEmpty();
    }
}
