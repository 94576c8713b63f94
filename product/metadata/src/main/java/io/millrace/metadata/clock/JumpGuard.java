package io.millrace.metadata.clock;

import java.util.concurrent.TimeUnit;

/**
 * Holds back the time for expiries after the time of day has jumped forward. That time continues with the monotonic clock, until the time
 * of day returns or a wait is over. Pure and immutable.
 *
 * @param trustedMs the time for expiries
 * @param steadyMs the monotonic clock at that time
 * @param awaitedMs size of the jump that began the wait; 0 without one. A further jump gets a wait of its own afterwards
 * @param waitedMs the time that the broker has run since then
 * @param stoppedMs the part of the jump for which the machine may have been switched off
 */
public record JumpGuard(long trustedMs, long steadyMs, long awaitedMs, long waitedMs, long stoppedMs) {
    /** Smaller jumps are followed at once. */
    public static final long JUMP_MS_MIN = TimeUnit.MINUTES.toMillis(10);

    /** A longer stop counts as a wrong clock. */
    private static final long USUAL_STOP_MS_MAX = TimeUnit.DAYS.toMillis(30);

    /** Trusts this time of day. */
    public static JumpGuard at(long timeMs, long steadyMs) {
        return new JumpGuard(timeMs, steadyMs, 0, 0, 0);
    }

    /**
     * Continues the state of an earlier run. The stop does not count as waiting.
     *
     * @param isSameBoot whether the monotonic clock has gone on, and so has measured the stop
     */
    public JumpGuard restarted(long timeMs, long nowSteadyMs, boolean isSameBoot) {
        if (isSameBoot && nowSteadyMs >= steadyMs) {
            return new JumpGuard(trustedMs + nowSteadyMs - steadyMs, nowSteadyMs, awaitedMs, waitedMs, stoppedMs);
        }
        long gapMs = timeMs - trustedMs;
        long explainedMs = gapMs - stoppedMs <= USUAL_STOP_MS_MAX ? Math.max(0, gapMs) : stoppedMs;
        return new JumpGuard(trustedMs, nowSteadyMs, awaitedMs, waitedMs, explainedMs);
    }

    /** Takes in a reading of both clocks. */
    public JumpGuard advanced(long timeMs, long nowSteadyMs, long waitMs) {
        long elapsedMs = nowSteadyMs - steadyMs;
        long continuedMs = trustedMs + elapsedMs;
        long jumpMs = timeMs - continuedMs;
        if (jumpMs < JUMP_MS_MIN || waitMs == 0) {
            return at(timeMs, nowSteadyMs);
        }
        if (awaitedMs == 0) {
            return new JumpGuard(continuedMs, nowSteadyMs, jumpMs, 0, stoppedMs);
        }
        if (waitedMs + elapsedMs < waitMs) {
            return new JumpGuard(continuedMs, nowSteadyMs, awaitedMs, waitedMs + elapsedMs, stoppedMs);
        }
        return new JumpGuard(continuedMs + awaitedMs, nowSteadyMs, 0, 0, Math.max(0, stoppedMs - awaitedMs))
                .advanced(timeMs, nowSteadyMs, waitMs);
    }
}
