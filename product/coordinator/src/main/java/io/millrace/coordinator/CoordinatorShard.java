package io.millrace.coordinator;

import java.util.List;
import java.util.Optional;

/**
 * The state machine of one shard. It has no threads, clocks or I/O of its own, and is called by one thread at a time.
 *
 * @param <C> commands, also those of timers; compared with {@code equals}
 * @param <R> changes of the state
 */
public interface CoordinatorShard<C, R> {
    /** Decides a command against the current state, without changing it. */
    CoordinatorResult<C, R> decide(C command, Timestamps now);

    /**
     * Applies a change. Nothing else changes the state of a loaded shard. All state is in {@link UndoMap}s, so that the runtime can undo changes whose append
     * has failed.
     */
    void replay(R change);

    /** Called during a load, in the order of the log, for offsets without records. These were compacted away or given up. */
    default void skipped(long offsets) {}

    /** Called at the end of a load if the log has offsets that were given up, so that the state may be outdated. */
    default void recordsLost() {}

    /**
     * The terms on which a command may make the state grow. Called before its changes are replayed.
     *
     * @return empty if the command is never refused
     */
    default Optional<Admission> admission(C command) {
        return Optional.empty();
    }

    /** The command to try later, after the changes of a timer's command did not fit the budget or a batch. */
    default C postponed(C timerCommand) {
        return timerCommand;
    }

    /** Whether the command of a timer has no effect any more, because its subject is gone. */
    default boolean isObsolete(C timerCommand) {
        return false;
    }

    /** A command to execute after the records of this one were too large for the log; none by default. */
    default Optional<C> afterTooLarge(C command) {
        return Optional.empty();
    }

    /** All timers that the current state needs. Called after changes were undone. */
    List<Timer<C>> timers(Timestamps now);
}
