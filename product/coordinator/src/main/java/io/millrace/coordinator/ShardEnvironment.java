package io.millrace.coordinator;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The log, clock and threads that a {@link ShardRuntime} uses.
 *
 * @param timer wakes shards for their next timer
 * @param workers a small pool on which shards execute commands, without blocking
 * @param loader executes loads, which read from disk and may block
 * @param budget the heap for the state of all shards
 */
public record ShardEnvironment(
        ShardLog log,
        Supplier<Timestamps> clock,
        WakeTimer timer,
        Executor workers,
        Executor loader,
        StateBudget budget,
        OwnerLimits owners) {
    /** Creates an environment without a limit of the state. */
    public ShardEnvironment(
            ShardLog log, Supplier<Timestamps> clock, WakeTimer timer, Executor workers, Executor loader) {
        this(log, clock, timer, workers, loader, StateBudget.unlimited(StateKind.GROUPS), OwnerLimits.NONE);
    }

    public ShardEnvironment limitedBy(StateBudget limit) {
        return limitedBy(limit, OwnerLimits.NONE);
    }

    public ShardEnvironment limitedBy(StateBudget limit, OwnerLimits limits) {
        return new ShardEnvironment(log, clock, timer, workers, loader, limit, limits);
    }
}
