package io.millrace.coordinator;

/**
 * A command to execute at a later time. Shards keep deadlines in their state and compare them when a timer fires. So a deadline that moves
 * needs no new timer: the shard answers a timer that fires too early with the next one.
 *
 * @param atMs time on the steady clock of {@link Timestamps}
 * @param command identifies the timer: of timers with equal commands, only the earliest fires
 */
public record Timer<C>(long atMs, C command) {
    Timer<C> notBefore(long ms) {
        return atMs >= ms ? this : new Timer<>(ms, command);
    }
}
