package io.millrace.network.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.quota.QuotaWindows;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AcceptRatesTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int BURST = 10;

    private final AtomicLong now = new AtomicLong();
    private final AcceptRates rates = new AcceptRates(QuotaWindows.DEFAULTS, now::get);

    @BeforeEach
    void limit() {
        rates.limit(new AcceptLimits(2, Map.of("A", 1)));
    }

    private void accept(String listener, int connections) {
        for (int i = 0; i < connections; i++) {
            rates.accepted(listener);
        }
    }

    @Test
    void delaysListenerAboveItsOwnLimit() {
        accept("A", BURST);
        assertThat(rates.delayNanos("A", false)).isZero();

        accept("A", 3);
        assertThat(rates.delayNanos("A", false)).isEqualTo(3 * SECOND);
        assertThat(rates.delayNanos("B", false)).isZero();
        now.addAndGet(3 * SECOND);
        assertThat(rates.delayNanos("A", false)).isZero();
    }

    @Test
    void delaysAllButTheProtectedListenerAboveTheLimitOfTheBroker() {
        accept("B", 2 * BURST + 1);

        assertThat(rates.delayNanos("C", false)).isEqualTo(SECOND / 2);
        assertThat(rates.delayNanos("C", true)).isZero();
    }

    @Test
    void acceptsConnectionsAtOnceWhenTheLimitIsRaised() {
        accept("A", 2 * BURST);
        assertThat(rates.delayNanos("A", false)).isPositive();

        rates.limit(AcceptLimits.NONE);
        assertThat(rates.delayNanos("A", false)).isZero();
    }
}
