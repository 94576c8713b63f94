package io.millrace.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.storage.CleanerConfig;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CleanerIoThrottleTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void limitsBytesPerSecond() {
        CleanerIoThrottle throttle = new CleanerIoThrottle(1_000, 0);
        assertThat(throttle.waitNanos(500, 0)).isEqualTo(SECOND / 2);
        assertThat(throttle.waitNanos(500, SECOND / 2)).isEqualTo(SECOND / 2);
        assertThat(throttle.waitNanos(500, SECOND / 2)).isEqualTo(SECOND);
    }

    @Test
    void creditsOnlyAShortPause() {
        CleanerIoThrottle throttle = new CleanerIoThrottle(1_000, 0);
        assertThat(throttle.waitNanos(100, 100 * SECOND)).isZero();
        assertThat(throttle.waitNanos(1_000, 100 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void sharesTheLimitBetweenThreads() {
        CleanerIoThrottle throttle = new CleanerIoThrottle(1_000, 0);
        long first = throttle.waitNanos(1_000, 0);
        long second = throttle.waitNanos(1_000, 0);
        assertThat(second - first).isEqualTo(SECOND);
    }

    @Test
    void doesNotWaitWithoutALimit() {
        assertThat(new CleanerIoThrottle(Double.MAX_VALUE, 0).waitNanos(1L << 40, 0))
                .isZero();
    }

    /** As Kafka does. */
    @Test
    void treatsANegativeLimitAsNone() {
        CleanerConfig config = new CleanerConfig(1, -1, 1 << 20, 0.9, 1);

        assertThat(new CleanerIoThrottle(config.maxBytesPerSecond(), 0).waitNanos(1L << 40, 0))
                .isZero();
    }

    @Test
    void waitsUntilTheBytesArePaidFor() {
        CleanerIoThrottle throttle = new CleanerIoThrottle(1_000_000, System.nanoTime());
        long start = System.nanoTime();

        throttle.use(200_000, () -> false);

        assertThat(System.nanoTime() - start)
                .as("200 ms for the bytes, less 100 ms of credit")
                .isGreaterThanOrEqualTo(SECOND / 5 - CleanerIoThrottle.CREDIT_NANOS);
    }

    @Test
    void stopsWaitingWhenAsked() {
        AtomicInteger polls = new AtomicInteger();
        CleanerIoThrottle throttle = new CleanerIoThrottle(1e-9, System.nanoTime());

        assertTimeoutPreemptively(
                Duration.ofSeconds(30), () -> throttle.use(1_000_000, () -> polls.incrementAndGet() == 3));

        assertThat(polls).as("it waits until it is told to stop").hasValue(3);
    }
}
