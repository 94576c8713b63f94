package io.millrace.console;

import static io.millrace.console.ProviderCallLimit.BURST;
import static io.millrace.console.ProviderCallLimit.CLIENTS;
import static io.millrace.console.ProviderCallLimit.PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProviderCallLimitTest {
    private final ProviderCallLimit limit = new ProviderCallLimit();

    private int allowed(IntFunction<String> client, int second) {
        return (int) IntStream.range(0, 5_000)
                .filter(i -> limit.tryAdd(client.apply(i), TimeUnit.SECONDS.toNanos(second)))
                .count();
    }

    @Test
    void oneClientLeavesRoomForOthers() {
        assertThat(allowed(_ -> "a", 1)).isBetween(BURST, BURST + 1);
        assertThat(allowed(_ -> "b", 1)).isBetween(BURST, BURST + 1);
        assertThat(allowed(_ -> "a", 2)).isEqualTo(PER_SECOND);
    }

    @Test
    void manyClientsShareOneLimit() {
        assertThat(allowed(Integer::toString, 1)).isBetween(CLIENTS * BURST, CLIENTS * BURST + 1);
        assertThat(allowed(Integer::toString, 2)).isEqualTo(CLIENTS * PER_SECOND);
    }
}
