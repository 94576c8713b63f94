package io.millrace.storage.work;

import static io.millrace.storage.work.BackgroundRate.SPARE_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.work.BackgroundRate.Totals;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        double high = after(4, FAST, true);
        assertThat(high).isGreaterThan(10 * SPARE_MIN);
        assertThat(after(1, SLOW, true)).isEqualTo(high / 2);
        assertThat(after(30, FAST, false)).isEqualTo(SPARE_MIN);
    }

    @Test
    void risesSlowlyAfterSlowFlushesUntilTheWorkHasEnded() {
        after(10, FAST, false);
        after(1, SLOW, true);
        assertThat(after(5, FAST, true)).isBetween(1.5 * SPARE_MIN, 2 * SPARE_MIN);
        after(10, FAST, false);
        assertThat(after(2, FAST, true)).isEqualTo(4 * SPARE_MIN);
    }

    @Test
    void doesNotGiveWayToFractionsOfAMillisecond() {
        after(10, new Totals(0, 100, 20_000_000), false);
        assertThat(after(3, FAST, true)).isEqualTo(8 * SPARE_MIN);
    }

    /** A flush takes 1 ms on an idle disk, and waits in its queue as the disk gets busy: 2 ms at half of its capacity, 10 ms at 90 %. */
    @ParameterizedTest
    @ValueSource(ints = {40, 125, 500, 2_000})
    void aBacklogFillsTheDiskForOneSecondAtMost(int megabytesPerSecond) {
        after(10, FAST, false);
        int fullSeconds = 0;
        double flushMsTotal = 0;
        for (int second = 0; second < 60; second++) {
            double busyShare = Math.min(0.95, rate.bytesPerSecond() / 1e6 / megabytesPerSecond);
            double flushMs = 1 / (1 - busyShare);
            fullSeconds += busyShare > 0.9 ? 1 : 0;
            flushMsTotal += flushMs;
            after(1, new Totals(0, 100, (long) (100 * flushMs * 1e6)), true);
        }
        assertThat(fullSeconds).isLessThanOrEqualTo(1);
        assertThat(flushMsTotal / 60).isLessThan(3);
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
