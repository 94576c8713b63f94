package io.millrace.simulation.runtime;

import io.millrace.storage.sim.SimulatedCrash;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** One run of a program on a host. Its scheduled tasks are dropped when it ends. */
public final class SimulatedProcess {
    private final String name;
    private final Timeline timeline;
    private final HostClock clock;
    private final BooleanSupplier hasCrashed;
    private final Runnable onCrash;
    private final Queue<Runnable> postponed = new ArrayDeque<>();
    private boolean paused;
    private boolean ended;
    private int lastEvent;

    /**
     * @param name for the trace
     * @param hasCrashed whether the host's disk has made the process crash during a write
     * @param onCrash called once it has
     */
    public SimulatedProcess(
            String name, Timeline timeline, HostClock clock, BooleanSupplier hasCrashed, Runnable onCrash) {
        this.name = name;
        this.timeline = timeline;
        this.clock = clock;
        this.hasCrashed = hasCrashed;
        this.onCrash = onCrash;
    }

    public Timeline timeline() {
        return timeline;
    }

    public HostClock clock() {
        return clock;
    }

    /** Runs tasks that may block, as in a pool: concurrently, so in any order. */
    public Executor blocking() {
        return task -> after(timeline.mostlyBetween(10 * Timeline.MICROS, 200 * Timeline.MICROS), task);
    }

    /** Whether this process took part in the current or last event. If not, its state is unchanged. */
    public boolean wasActive() {
        return lastEvent == timeline.eventCount();
    }

    /** Whether the process has ended or crashed, so that its actions no longer have an effect. */
    public boolean hasEnded() {
        return ended || hasCrashed.getAsBoolean();
    }

    public void end() {
        ended = true;
    }

    public Timeline.Event after(long nanos, Runnable task) {
        return timeline.after(nanos, () -> run(task));
    }

    /** Stops all threads for some time, as SIGSTOP or a garbage collection does. The clocks continue. */
    public void pause(long nanos) {
        if (!paused) {
            paused = true;
            timeline.after(nanos, this::resume);
        }
    }

    public boolean isPaused() {
        return paused;
    }

    /** Runs the postponed tasks in order, each as an event of its own. */
    private void resume() {
        Runnable next = postponed.poll();
        paused = next != null;
        if (next != null) {
            timeline.after(0, this::resume);
            runNow(next);
        }
    }

    public void run(Runnable task) {
        if (!paused) {
            runNow(task);
            return;
        }
        Timeline.Event event = timeline.current();
        postponed.add(() -> {
            if (!event.isCancelled()) {
                task.run();
            }
        });
    }

    private void runNow(Runnable task) {
        if (ended) {
            return;
        }
        timeline.setActiveProcess(name);
        lastEvent = timeline.eventCount();
        try {
            task.run();
        } catch (SimulatedCrash crash) {
            // Handled below, because the task may have caught the crash itself.
        }
        if (!ended && hasCrashed.getAsBoolean()) {
            onCrash.run();
        }
    }
}
