package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Simulated threads and clocks. All tasks run in order on the test's thread, and time passes only when the test says so. */
public final class SimulatedWorld {
    /** The wall clock differs from the steady clock, so that a test fails if code confuses them. */
    public static final long WALL_START_MS = 1_700_000_000_000L;

    private static final int MAX_STEPS = 1_000_000;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<TimedTask> timers =
            new PriorityQueue<>(Comparator.comparingLong(TimedTask::atMs).thenComparingLong(TimedTask::order));
    private final SimulatedLog log = new SimulatedLog(this);
    private long nowMs;
    private long wallOffsetMs;
    private long order;

    private record TimedTask(long atMs, long order, Runnable task) {}

    public ShardEnvironment environment() {
        return new ShardEnvironment(log, this::now, this::schedule, tasks::add, tasks::add);
    }

    public SimulatedLog log() {
        return log;
    }

    public Timestamps now() {
        return new Timestamps(WALL_START_MS + wallOffsetMs + nowMs, nowMs);
    }

    /** Moves only the wall clock, as when a broker with another time takes over. */
    public void shiftWallClock(long ms) {
        wallOffsetMs += ms;
    }

    /** Runs a task after those that are already queued. */
    public void execute(Runnable task) {
        tasks.add(task);
    }

    private WakeTimer.Wake schedule(long delayMs, Runnable task) {
        TimedTask timed = new TimedTask(nowMs + delayMs, order++, task);
        timers.add(timed);
        return () -> timers.remove(timed);
    }

    /** Runs queued tasks until none is left. */
    public void settle() {
        for (int steps = 0; !tasks.isEmpty(); steps++) {
            if (steps > MAX_STEPS) {
                throw new AssertionError("tasks are still being queued after " + MAX_STEPS + " steps");
            }
            tasks.remove().run();
        }
    }

    /** Advances time until no append has an unknown outcome, because a shard was loaded since. */
    public void awaitCertainty() {
        while (log.hasUnknownOutcome()) {
            advance(1_000);
        }
    }

    /** Advances time, and runs all timers that are due on the way. */
    public void advance(long ms) {
        long endMs = nowMs + ms;
        settle();
        for (TimedTask next = timers.peek(); next != null && next.atMs() <= endMs; next = timers.peek()) {
            timers.remove();
            nowMs = Math.max(nowMs, next.atMs());
            tasks.add(next.task());
            settle();
        }
        nowMs = endMs;
    }

    /** Makes a coordinator the leader of its shards, and lets it load them. */
    public void elect(int shards, IntConsumer onElection) {
        IntStream.range(0, shards).forEach(onElection);
        settle();
    }

    /** Runs everything that is due now, and returns the reply, which has to be complete then. */
    public <T> T await(CompletableFuture<T> reply) {
        advance(0);
        assertThat(reply).isDone();
        return reply.join();
    }
}
