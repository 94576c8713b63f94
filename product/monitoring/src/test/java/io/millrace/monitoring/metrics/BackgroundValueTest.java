package io.millrace.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackgroundValueTest {
    private final List<Runnable> computations = new ArrayList<>();
    private long nowMs;
    private boolean fails;
    private final BackgroundValue<Long> value =
            new BackgroundValue<>("time", this::read, computations::add, () -> nowMs);

    private long read() throws IOException {
        if (fails) {
            throw new IOException("No response");
        }
        return nowMs;
    }

    @Test
    void reportsALateResultUntilItIsTooOldOrAComputationFails() {
        assertThat(value.get()).isEmpty();
        computations.removeFirst().run();
        nowMs = 5_000;
        assertThat(value.get().map(value::ageMs)).contains(5_000L);

        nowMs += BackgroundValue.AGE_MS_MAX;
        assertThat(value.get()).isEmpty();
        assertThat(computations).hasSize(1);
        computations.removeFirst().run();
        assertThat(value.get().map(BackgroundValue.Result::value)).contains(nowMs);

        fails = true;
        computations.removeFirst().run();
        assertThat(value.get()).isEmpty();
    }
}
