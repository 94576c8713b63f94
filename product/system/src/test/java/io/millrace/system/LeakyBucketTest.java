package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeakyBucketTest {
    private static final long SECOND = 1_000_000_000;

    private final LeakyBucket bucket = new LeakyBucket();

    @Test
    void allowsTheRateAndOneBurst() {
        long used = 0;
        for (long now = 0; now < 60 * SECOND; now += SECOND / 100) {
            while (bucket.tryAdd(300, 1_000, 1_000, now) == 0) {
                used += 300;
            }
        }
        assertThat(used).isBetween(61_000L, 61_300L);
    }

    @Test
    void addsUpTheWaitsOfItsUsers() {
        assertThat(bucket.add(10_000, 1_000, 1, 0)).isEqualTo(9 * SECOND);
        assertThat(bucket.add(1_000, 1_000, 1, 0)).isEqualTo(10 * SECOND);
        assertThat(bucket.add(0, 1_000, 1, 10 * SECOND)).isZero();
    }

    @Test
    void savesOnlyTheBurstWhileIdle() {
        assertThat(bucket.add(100, 1_000, 0.1, 0)).isZero();
        assertThat(bucket.add(1_100, 1_000, 0.1, 100 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void neverWaitsWithoutALimit() {
        assertThat(bucket.add(1e12, Double.MAX_VALUE, 0, SECOND)).isZero();
        assertThat(bucket.add(1e12, (double) Long.MAX_VALUE, 0, 0)).isZero();
        assertThat(bucket.add(0, 1, 0, 0)).isZero();
    }

    @Test
    void ignoresAClockThatGoesBack() {
        assertThat(bucket.add(1_000, 1_000, 0, 100 * SECOND)).isEqualTo(SECOND);
        assertThat(bucket.add(0, 1_000, 0, 0)).isEqualTo(SECOND);
        assertThat(bucket.add(0, 1_000, 0, SECOND)).isZero();
    }

    @Test
    void onlyPacingForgetsTheUseAtAnEarlierRate() {
        assertThat(bucket.pace(1_000, 1_000, 1, 0)).isZero();
        assertThat(bucket.add(0, 100, 1, 0)).isEqualTo(9 * SECOND);
        assertThat(bucket.pace(0, 100, 1, 0)).isEqualTo(9 * SECOND);
        assertThat(bucket.pace(20, 10, 1, 0)).isEqualTo(SECOND);
    }
}
