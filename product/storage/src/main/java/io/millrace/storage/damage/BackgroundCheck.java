package io.millrace.storage.damage;

import io.millrace.storage.CheckConfig;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Starts a throttled pass over all logs at each interval. Used by the thread that works on the checks, except where noted. */
final class BackgroundCheck {
    /** No pass runs so soon after the start, when the broker has to catch up. */
    private static final long START_DELAY_MS = 30_000;

    private final CheckContext context;
    private final long createdMs;
    private final ByteAllowance allowance = new ByteAllowance(0);
    private volatile CheckConfig config = CheckConfig.OFF;
    private volatile long startedMs = -1;
    private volatile long finishedMs = -1;
    private volatile @Nullable LogPlace position;
    private volatile @Nullable CheckPass pass;

    BackgroundCheck(CheckContext context) {
        this.context = context;
        this.createdMs = context.nowMs();
    }

    /** Continues as the last run of the broker has ended. */
    void resume(CheckState saved) {
        startedMs = saved.startedMs();
        finishedMs = saved.finishedMs();
        position = saved.position();
    }

    CheckState state(List<LogPlace> damaged) {
        return new CheckState(startedMs, finishedMs, position, damaged);
    }

    /** Safe for any thread. */
    void reconfigure(CheckConfig changed) {
        config = changed;
    }

    /** Safe for any thread. */
    OptionalLong lastPassMs() {
        return finishedMs < 0 ? OptionalLong.empty() : OptionalLong.of(finishedMs);
    }

    /** Starts the next second. Returns whether there is something to do in it. Safe for any thread. */
    boolean tick() {
        allowance.renew(config.bytesPerSecond());
        return pass != null || isDue();
    }

    /** A clock that was set back does not postpone a pass. */
    private boolean isDue() {
        CheckConfig present = config;
        long nowMs = context.nowMs();
        return present.isOn()
                && Math.abs(nowMs - createdMs) >= Math.min(START_DELAY_MS, present.intervalMs())
                && (position != null || startedMs < 0 || Math.abs(nowMs - startedMs) >= present.intervalMs());
    }

    /** Starts a pass that is due, and interrupts one that was turned off. Called once a second, so passes without logs do not spin. */
    void startOrStop() {
        if (pass == null && isDue()) {
            startedMs = position == null ? context.nowMs() : startedMs;
            advanced(new CheckPass(context, log -> true, position, null));
        } else if (!config.isOn()) {
            close();
        }
    }

    /** Takes a step if it may. Returns whether it did. */
    boolean step() {
        CheckPass present = pass;
        if (present == null || !present.canStep() || !allowance.isLeft()) {
            return false;
        }
        allowance.spend(present.step());
        advanced(present);
        return true;
    }

    private void advanced(CheckPass present) {
        boolean isFinished = present.progress().isFinished();
        position = isFinished ? null : present.place();
        pass = isFinished ? null : present;
        if (isFinished) {
            finishedMs = context.nowMs();
        }
    }

    void close() {
        CheckPass present = pass;
        if (present != null) {
            present.close();
            pass = null;
        }
    }
}
