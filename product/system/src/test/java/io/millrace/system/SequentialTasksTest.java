package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class SequentialTasksTest {
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final SequentialTasks tasks = new SequentialTasks();
    private final List<Integer> completed = new ArrayList<>();

    @Test
    void runsTasksInOrderAndGivesUpTheThreadBetweenThem() {
        tasks.run(executor::add, () -> completed.add(1));
        tasks.run(executor::add, () -> completed.add(2));
        assertThat(executor).hasSize(1);
        assertThat(tasks.busy()).isTrue();

        executor.remove().run();
        assertThat(completed).containsExactly(1);
        assertThat(tasks.busy()).isTrue();
        executor.remove().run();

        assertThat(completed).containsExactly(1, 2);
        assertThat(tasks.busy()).isFalse();
    }

    @Test
    void isBusyUntilLastTaskHasRun() {
        tasks.run(executor::add, () -> assertThat(tasks.busy()).isTrue());
        executor.remove().run();
        assertThat(tasks.busy()).isFalse();

        tasks.run(executor::add, () -> completed.add(3));
        executor.remove().run();
        assertThat(completed).containsExactly(3);
    }

    @Test
    void continuesAfterTaskThatThrows() {
        tasks.run(executor::add, () -> {
            throw new IllegalStateException("expected by the test");
        });
        tasks.run(executor::add, () -> completed.add(1));
        executor.remove().run();
        executor.remove().run();

        assertThat(completed).containsExactly(1);
    }

    @Test
    void finishesItsTasksAfterTheExecutorHasStopped() {
        Executor stopsAfterOne = task -> {
            if (!executor.isEmpty()) {
                throw new RejectedExecutionException();
            }
            executor.add(task);
        };
        tasks.run(stopsAfterOne, () -> completed.add(1));
        tasks.run(stopsAfterOne, () -> completed.add(2));
        executor.element().run();

        assertThat(completed).containsExactly(1, 2);
    }
}
