package io.millrace.rest.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderWaitsTest {
    @Test
    void freesThreadsAboveTheLimitUntilTheLeaderAnswers() throws Exception {
        var waits = new LeaderWaits(1, 1);
        var response = new CompletableFuture<String>().orTimeout(1, TimeUnit.MINUTES);
        try (var threads = Executors.newCachedThreadPool()) {
            var ended = new ExecutorCompletionService<String>(threads);
            var _ = ended.submit(() -> waits.await(2, response));
            var _ = ended.submit(() -> waits.await(2, response));
            assertThatThrownBy(ended.take()::get).hasMessageContaining("for broker 2");
            assertThatThrownBy(() -> waits.requireRoom(2)).hasMessageContaining("for broker 2");
            waits.requireRoom(3);

            response.complete("late");
            assertThat(ended.take().get()).isEqualTo("late");
            waits.requireRoom(2);
        }
    }
}
