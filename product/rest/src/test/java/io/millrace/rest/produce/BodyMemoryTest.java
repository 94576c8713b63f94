package io.millrace.rest.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.rest.RestException;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class BodyMemoryTest {
    private static final int MB = 1 << 20;

    private final BodyMemory memory = new BodyMemory(8 * MB);

    @Test
    void admitsWaitingBodiesInOrderWhileSmallOnesGoOn() {
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var first = memory.reserve(2 * MB, timer).join();
            var second = memory.reserve(2 * MB, timer);
            var third = memory.reserve(MB, timer);
            memory.empty().use(1_000);
            assertThat(second).isNotDone();
            first.release();
            assertThat(third).isNotDone();
            second.join().release();
            assertThat(third).isCompleted();
        }
    }

    @Test
    void asksForARetryOnlyIfTheRequestCanFitLater() {
        var other = memory.empty();
        other.use(5 * MB);
        assertRefused(5 * MB, 503);
        assertRefused(9 * MB, 413);
        other.release();
        memory.empty().use(7 * MB);
    }

    private void assertRefused(int bytes, int status) {
        assertThatThrownBy(() -> memory.empty().use(bytes))
                .isInstanceOfSatisfying(
                        RestException.class, e -> assertThat(e.status()).isEqualTo(status));
    }
}
