package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void doublesUpToExactlyTheMaximum() {
        var backoff = new Backoff(100, 1_000);

        assertThat(IntStream.range(0, 6).mapToLong(backoff::delayMs))
                .containsExactly(100L, 200L, 400L, 800L, 1_000L, 1_000L);
        assertThat(LongStream.iterate(0, backoff::nextMs).limit(7))
                .containsExactly(0L, 100L, 200L, 400L, 800L, 1_000L, 1_000L);
    }

    @Test
    void staysAtTheMaximumInsteadOfOverflowing() {
        var backoff = new Backoff(3, Long.MAX_VALUE);

        assertThat(backoff.delayMs(61)).isEqualTo(3L << 61);
        assertThat(IntStream.of(62, 63, 64, 65, Integer.MAX_VALUE).mapToLong(backoff::delayMs))
                .containsOnly(Long.MAX_VALUE);
        assertThat(backoff.nextMs(1L << 62)).isEqualTo(Long.MAX_VALUE);
        assertThat(backoff.nextMs(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void limitsTheFirstDelayToo() {
        assertThat(new Backoff(10, 3).delayMs(0)).isEqualTo(3);
        assertThat(new Backoff(10, 0).nextMs(0)).isZero();
    }

    @Test
    void neverWaitsIfTheFirstDelayIsZero() {
        assertThat(new Backoff(0, 1_000).delayMs(100)).isZero();
    }
}
