package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommitHoldTest {
    private final List<Runnable> timeLimits = new ArrayList<>();
    private final CommitHold hold = new CommitHold((_, task) -> {
        timeLimits.add(task);
        return () -> {};
    });

    private CompletableFuture<String> commit() {
        return hold.submit(() -> CompletableFuture.completedFuture("committed"));
    }

    @Test
    void delaysCommitsUntilTheRelease() {
        CommitHold.Held held = hold.start(1);
        CompletableFuture<String> commit = commit();
        assertThat(commit).isNotDone();

        assertThat(held.release()).isTrue();

        assertThat(commit).isCompletedWithValue("committed");
        assertThat(commit()).isDone();
    }

    @Test
    void endsAtItsTimeLimitAndSaysSo() {
        CommitHold.Held held = hold.start(1);
        CompletableFuture<String> commit = commit();

        timeLimits.getFirst().run();

        assertThat(commit).isDone();
        assertThat(held.release()).isFalse();
    }

    @Test
    void delaysCommitsUntilAllHoldsHaveEnded() {
        CommitHold.Held earlier = hold.start(1);
        CompletableFuture<String> commit = commit();
        CommitHold.Held later = hold.start(1);

        assertThat(earlier.release()).isTrue();
        assertThat(commit).isNotDone();
        assertThat(later.release()).isTrue();
        assertThat(commit).isDone();
    }
}
