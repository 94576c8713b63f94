package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MoveThrottleTest {
    @Test
    void limitsBytesPerSecond() {
        MoveThrottle throttle = new MoveThrottle(1_000, 0);
        long copied = 0;
        for (long now = 0; now < 60_000; now += 10) {
            while (throttle.mayCopy(now)) {
                throttle.copied(300);
                copied += 300;
            }
        }
        assertThat(copied).isBetween(60_000L, 62_000L);
    }

    @Test
    void waitsAfterALargeCopy() {
        MoveThrottle throttle = new MoveThrottle(1_000, 0);
        throttle.copied(10_000);
        assertThat(throttle.mayCopy(8_999)).isFalse();
        assertThat(throttle.mayCopy(9_001)).isTrue();
    }

    @Test
    void savesNoUnusedTime() {
        MoveThrottle throttle = new MoveThrottle(1_000, 0);
        assertThat(throttle.mayCopy(1_000_000)).isTrue();
        throttle.copied(1_000);
        assertThat(throttle.mayCopy(1_000_000)).isFalse();
    }

    @Test
    void allowsEverythingWithoutALimit() {
        MoveThrottle throttle = new MoveThrottle(Long.MAX_VALUE, 0);
        throttle.copied(Long.MAX_VALUE / 2);
        assertThat(throttle.mayCopy(1)).isTrue();
        throttle.copied(Long.MAX_VALUE / 2);
        assertThat(throttle.mayCopy(10_000_000)).isTrue();
    }

    @Test
    void stopsAtZeroAndContinuesWithAHigherLimit() {
        MoveThrottle throttle = new MoveThrottle(1_000, 0);
        throttle.limit(0);
        assertThat(throttle.mayCopy(5_000)).isFalse();
        throttle.limit(1_000);
        assertThat(throttle.mayCopy(6_000)).isTrue();
    }
}
