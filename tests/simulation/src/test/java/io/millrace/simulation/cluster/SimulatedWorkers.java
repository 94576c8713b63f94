package io.millrace.simulation.cluster;

import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.sim.SimulatedCrash;
import io.millrace.storage.work.Worker;
import io.millrace.storage.work.Workers;
import java.util.concurrent.Executor;

/** The worker threads of a log store, on simulated time. */
final class SimulatedWorkers implements Workers {
    private static final long STEP_NANOS = 20 * Timeline.MICROS;

    private final SimulatedProcess process;
    private final long flushNanos;
    private boolean closed;
    private boolean stepping;
    private boolean stopping;

    /** @param flushNanos the usual duration of a flush */
    SimulatedWorkers(SimulatedProcess process, long flushNanos) {
        this.process = process;
        this.flushNanos = flushNanos;
    }

    @Override
    public Worker start(String name, Worker.Step step) {
        return new SimulatedWorker(step, name.contains("flusher") ? flushNanos : STEP_NANOS);
    }

    /** Runs its step some time after it was woken. */
    private final class SimulatedWorker implements Worker {
        private final Step step;
        private final long usualNanos;
        private boolean awake;
        private boolean ended;

        SimulatedWorker(Step step, long usualNanos) {
            this.step = step;
            this.usualNanos = usualNanos;
        }

        @Override
        public void wake() {
            if (!awake) {
                awake = true;
                process.after(process.timeline().mostlyBetween(usualNanos / 2, usualNanos * 2), this::run);
            }
        }

        private void run() {
            awake = false;
            if (!ended && (runStep() || !step.isIdle())) {
                wake();
            }
        }

        private boolean runStep() {
            boolean isNested = stepping;
            stepping = true;
            try {
                return step.run();
            } catch (SimulatedCrash crash) {
                throw crash;
            } catch (RuntimeException | Error e) {
                ended = true;
                step.died(e);
                return false;
            } finally {
                stepping = isNested;
            }
        }

        @Override
        public void stop() {
            stopping = true;
            while (!ended && (runStep() || !step.isIdle())) {
                Thread.onSpinWait();
            }
            ended = true;
        }
    }

    /** Runs tasks of a worker's step at once: the step waits for them, and simulated time cannot pass within it. */
    @Override
    public Executor blocking() {
        return task -> {
            if (stepping || stopping) {
                task.run();
            } else {
                process.after(process.timeline().mostlyBetween(50 * Timeline.MICROS, Timeline.MILLIS), task);
            }
        };
    }

    @Override
    public void repeat(long pauseMs, Runnable task) {
        process.after(process.clock().toSimulatedNanos(pauseMs * Timeline.MILLIS), () -> {
            if (!closed) {
                task.run();
                repeat(pauseMs, task);
            }
        });
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Tasks that have not started run after the close. Simulated time cannot pass within it. */
    @Override
    public void awaitTasks() {}
}
