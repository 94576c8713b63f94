package io.millrace.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CutPaceTest {
    @Test
    void leavesCommitsFourFifthsOfTheTime() {
        var nanos = new AtomicLong(-7);
        var pace = new CutPace(nanos::get);
        assertThat(pace.tryStart()).isTrue();
        nanos.addAndGet(10);
        assertThat(pace.tryStart()).isFalse();
        pace.finish();
        nanos.addAndGet(39);
        assertThat(pace.tryStart()).isFalse();
        nanos.incrementAndGet();
        assertThat(pace.tryStart()).isTrue();
    }
}
