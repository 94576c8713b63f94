package io.millrace.storage.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WorkerChainTest {
    private final WorkerChain chain = new WorkerChain();
    private final Tasks second = new Tasks("second");
    private final Tasks first = new Tasks("first");

    /** A worker that runs one task in each step. */
    private final class Tasks implements Worker.Step {
        private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Throwable> death = new CompletableFuture<>();
        private final Worker worker;

        Tasks(String name) {
            worker = chain.startFirst(name, this);
        }

        void execute(Runnable task) {
            tasks.add(task);
            worker.wake();
        }

        @Override
        public boolean run() {
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            }
            return task != null;
        }

        @Override
        public boolean isIdle() {
            return tasks.isEmpty();
        }

        @Override
        public void died(Throwable cause) {
            death.complete(cause);
        }
    }

    @AfterEach
    void stop() {
        first.worker.stop();
        second.worker.stop();
    }

    @Test
    void firstWorkerGoesOnWhileTheSecondIsBlocked() {
        var blocked = new CompletableFuture<Void>();
        var release = new CompletableFuture<Void>();
        first.execute(() -> second.execute(() -> {
            blocked.complete(null);
            release.join();
        }));
        blocked.join();

        assertThat(CompletableFuture.supplyAsync(() -> release.complete(null), first::execute))
                .succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void secondWorkerGoesOnWhileTheFirstIsBlocked() {
        var release = new CompletableFuture<Void>();
        first.execute(() -> {
            first.execute(release::join);
            second.execute(() -> release.complete(null));
        });

        assertThat(release).succeedsWithin(Duration.ofMinutes(1));
    }

    /** Each task is the only one, so a lost wake-up would stop them all. */
    @Test
    void losesNoWakeUp() {
        for (int i = 0; i < 10_000; i++) {
            var done = new CompletableFuture<Void>();
            first.execute(() -> second.execute(() -> done.complete(null)));
            assertThat(done).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void secondWorkerFinishesWhatTheFirstHasPassedOnBeforeItsStop() {
        var done = new AtomicInteger();
        for (int i = 0; i < 1_000; i++) {
            first.execute(() -> second.execute(done::incrementAndGet));
        }
        first.worker.stop();

        await().atMost(Duration.ofMinutes(1)).until(() -> done.get() == 1_000);
    }

    @Test
    void secondWorkerOutlivesAFailureOfTheFirst() {
        var done = new CompletableFuture<Void>();
        first.execute(() -> {
            second.execute(() -> done.complete(null));
            throw new IllegalStateException("failure of the test");
        });

        assertThat(first.death.join()).hasMessage("failure of the test");
        assertThat(done).succeedsWithin(Duration.ofMinutes(1));
    }
}
