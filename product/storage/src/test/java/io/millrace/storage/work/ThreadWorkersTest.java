package io.millrace.storage.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ThreadWorkersTest {
    private static final int THREADS = 4;
    private static final int TASKS_PER_THREAD = 20_000;

    /** Counts its tasks, and detects if it runs on two threads at once. */
    private static final class CountingStep implements Worker.Step {
        private final AtomicInteger submitted = new AtomicInteger();
        private final AtomicBoolean running = new AtomicBoolean();
        private final AtomicBoolean overlapped = new AtomicBoolean();
        private volatile int done;
        private volatile boolean failing;
        private volatile boolean died;

        @Override
        public boolean run() {
            if (!running.compareAndSet(false, true)) {
                overlapped.set(true);
            }
            if (failing) {
                throw new IllegalStateException("failure of the test");
            }
            int before = done;
            done = submitted.get();
            running.set(false);
            return done > before;
        }

        @Override
        public boolean isIdle() {
            return done == submitted.get();
        }

        @Override
        public void died(Throwable cause) {
            died = true;
        }
    }

    @Test
    void processesTheTasksOfAllThreads() throws InterruptedException {
        CountingStep step = new CountingStep();
        try (ThreadWorkers workers = new ThreadWorkers("test")) {
            Worker worker = workers.start("counting", step);
            List<Thread> callers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                callers.add(Thread.ofPlatform().start(() -> {
                    for (int j = 0; j < TASKS_PER_THREAD; j++) {
                        step.submitted.incrementAndGet();
                        worker.wake();
                    }
                }));
            }
            for (Thread caller : callers) {
                caller.join();
            }
            await().atMost(Duration.ofMinutes(1)).until(step::isIdle);
            worker.stop();
        }
        assertThat(step.done).isEqualTo(THREADS * TASKS_PER_THREAD);
        assertThat(step.overlapped).isFalse();
    }

    @Test
    void finishesTheTasksFromBeforeTheStop() {
        for (int i = 0; i < 500; i++) {
            CountingStep step = new CountingStep();
            try (ThreadWorkers workers = new ThreadWorkers("test")) {
                Worker worker = workers.start("counting", step);
                step.submitted.incrementAndGet();
                worker.wake();
                step.submitted.incrementAndGet();
                worker.stop();
            }
            assertThat(step.done).isEqualTo(2);
        }
    }

    @Test
    void endsTheWorkerWhenAStepFails() {
        CountingStep step = new CountingStep();
        try (ThreadWorkers workers = new ThreadWorkers("test")) {
            Worker worker = workers.start("counting", step);
            step.failing = true;
            worker.wake();
            await().atMost(Duration.ofMinutes(1)).until(() -> step.died);
            step.failing = false;
            step.submitted.incrementAndGet();
            worker.wake();
            worker.stop();
            assertThat(step.done).isZero();
        }
    }
}
