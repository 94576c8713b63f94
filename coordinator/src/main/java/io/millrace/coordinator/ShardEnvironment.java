package io.millrace.coordinator;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The log, clock and threads that a {@link ShardRuntime} uses.
 *
 * @param timer wakes shards for their next timer
 * @param workers a small pool on which shards execute commands, without blocking
 * @param loader executes loads, which read from disk and may block
 */
public record ShardEnvironment(
        ShardLog log, Supplier<Timestamps> clock, WakeTimer timer, Executor workers, Executor loader) {}
