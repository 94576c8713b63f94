package io.millrace.storage.append;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BusyPeriodTest {
    private static final long STEP = 1_000;

    private final BusyPeriod busy = new BusyPeriod(0);

    @Test
    void limitsTheSpaceOfABurstByItsSize() {
        assertThat(busy.grewBy(STEP, 0)).isEqualTo(BusyPeriod.GROWTH_FACTOR * STEP);
        assertThat(busy.grewBy(STEP, 1)).isEqualTo(BusyPeriod.GROWTH_FACTOR * 2 * STEP);
    }

    @Test
    void limitsTheSpaceOfASteadyLogByItsRate() {
        long ahead = 0;
        for (int second = 1; second <= 100; second++) {
            ahead = busy.grewBy(STEP, second * 1_000L);
        }
        assertThat(ahead).isEqualTo(STEP * BusyPeriod.AHEAD_MS / 1_000);
    }

    @Test
    void givesNothingToASlowLogAndForgetsEarlierBursts() {
        busy.grewBy(100 * STEP, 1);
        long later = 2 + BusyPeriod.STEP_MS_MAX;

        assertThat(busy.isOver(later)).isTrue();
        assertThat(busy.grewBy(STEP, later)).isZero();
        assertThat(busy.grewBy(STEP, later + 1)).isEqualTo(BusyPeriod.GROWTH_FACTOR * STEP);
    }

    @Test
    void endsWhenTheClockIsSetBack() {
        busy.grewBy(STEP, 1_000);

        assertThat(busy.isOver(1_000)).isFalse();
        assertThat(busy.isOver(999)).isTrue();
    }
}
