package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class CoordinatorThreadsTest {
    @Test
    void timerCanBeSetDuringTheShutdown() {
        var threads = new CoordinatorThreads(1);
        threads.close();

        assertThatNoException().isThrownBy(() -> threads.schedule(1, () -> {}).cancel());
    }
}
