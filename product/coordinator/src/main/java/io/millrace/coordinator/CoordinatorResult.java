package io.millrace.coordinator;

import java.util.List;

/**
 * The decision of a shard on a command.
 *
 * @param changes changes to replay in this order; those that have a record are also appended to the log
 * @param replies replies to send when these and all earlier changes are committed
 * @param timers commands to execute later
 * @param atomic whether all records go into one batch, so that a crash leaves all of them or none
 */
public record CoordinatorResult<C, R>(List<R> changes, List<Reply<?>> replies, List<Timer<C>> timers, boolean atomic) {
    public CoordinatorResult {
        changes = List.copyOf(changes);
        replies = List.copyOf(replies);
        timers = List.copyOf(timers);
    }

    /** A reply without changes. */
    public static <C, R> CoordinatorResult<C, R> reply(Reply<?> reply) {
        return new CoordinatorResult<>(List.of(), List.of(reply), List.of(), true);
    }
}
