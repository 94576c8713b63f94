package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendBacklogTest {
    private static final int RECORD_BYTES = 1 << 10;

    private long nowNanos;
    private int waiting;
    private final SendBacklog backlog = new SendBacklog(() -> nowNanos);

    /** Returns the kilobytes that waited at each flush. The broker answers only then. */
    private List<Integer> send(int megabytes, long kilobytesPerSecond) {
        List<Integer> flushed = new ArrayList<>();
        for (int i = 0; i < megabytes << 10; i++) {
            waiting++;
            backlog.sent(RECORD_BYTES, () -> {
                flushed.add(waiting);
                nowNanos += waiting * 1_000_000_000L / kilobytesPerSecond;
                backlog.answered(waiting * RECORD_BYTES);
                waiting = 0;
            });
        }
        return flushed;
    }

    @Test
    void growsToFourMegabytesForAQuickBroker() {
        assertThat(send(13, 100_000)).containsExactly(65, 129, 257, 513, 1025, 2049, 4097, 4097);
    }

    @Test
    void keepsAtMostTwoSecondsForASlowBroker() {
        assertThat(send(10, 100)).isNotEmpty().allMatch(kilobytes -> kilobytes <= 200);
    }

    @Test
    void shrinksWhenTheBrokerGetsSlow() {
        assertThat(send(10, 100_000)).contains(4097);
        assertThat(send(20, 500).getLast()).isLessThan(1000);
    }
}
