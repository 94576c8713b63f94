package io.millrace.storage.work;

import static io.millrace.storage.work.BackgroundRate.SPARE_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.work.BackgroundRate.Totals;
import org.junit.jupiter.api.Test;

class BackgroundRateTest {
    private static final Totals FAST = new Totals(0, 100, 100_000_000);
    private static final Totals SLOW = new Totals(0, 100, 500_000_000);

    private final BackgroundRate rate = new BackgroundRate();
    private Totals totals = new Totals(0, 0, 0);

    private double after(int seconds, Totals eachSecond, boolean hasWork) {
        for (int i = 0; i < seconds; i++) {
            rate.take(hasWork ? (long) rate.bytesPerSecond() : 0, 0);
            totals = totals.plus(eachSecond);
            rate.update(totals);
        }
        return rate.bytesPerSecond();
    }

    @Test
    void waitsOnlyWhileProducersWrite() {
        after(1, FAST, false);
        assertThat(rate.take((long) SPARE_MIN, 0)).isBetween(900_000_000L, 1_000_000_000L);
        after(1, new Totals(0, 1, 1), false);
        assertThat(rate.take(1L << 40, 0)).isZero();
    }

    @Test
    void risesUntilFlushesAreSlowAndStartsLowAgainAfterARest() {
        assertThat(after(10, FAST, false)).isEqualTo(SPARE_MIN);
        double high = after(30, FAST, true);
        assertThat(high).isGreaterThan(10 * SPARE_MIN);
        assertThat(after(1, SLOW, true)).isEqualTo(high / 2);
        assertThat(after(30, FAST, false)).isEqualTo(SPARE_MIN);
    }

    @Test
    void staysAheadOfProducersOnASlowDisk() {
        after(10, FAST, false);
        assertThat(after(60, SLOW.plus(new Totals(100_000_000, 0, 0)), true)).isGreaterThan(500_000_000);
    }

    @Test
    void acceptsALastingChangeOfTheFlushTime() {
        after(10, FAST, false);
        assertThat(after(120, SLOW, true)).isEqualTo(SPARE_MIN);
        assertThat(after(180, SLOW, true)).isGreaterThan(2 * SPARE_MIN);
    }
}
