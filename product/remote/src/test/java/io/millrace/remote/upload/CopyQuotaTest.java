package io.millrace.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CopyQuotaTest {
    private final AtomicLong rate = new AtomicLong(100_000);
    private final AtomicLong nanos = new AtomicLong();
    private final CopyQuota quota = new CopyQuota(rate::get, nanos::get);

    private long millisToRead(int bytes) {
        long start = nanos.get();
        for (int left = bytes; left > 0; ) {
            int step = quota.stepBytes(left);
            long wait = quota.take(step);
            assertThat(wait).isLessThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(10));
            nanos.addAndGet(wait);
            left -= step;
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos.get() - start);
    }

    @Test
    void holdsTheRateInSmallStepsAndSavesLittleWhileIdle() {
        assertThat(millisToRead(500_000)).isEqualTo(4_950);
        assertThat(quota.waitedMs()).isEqualTo(4_950);
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(millisToRead(500_000)).isEqualTo(4_950);
    }

    @Test
    void newRateAppliesAtOnce() {
        millisToRead(10_000);
        rate.set(Long.MAX_VALUE);
        assertThat(millisToRead(1 << 30)).isZero();
    }
}
