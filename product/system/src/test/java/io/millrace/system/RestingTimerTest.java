package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestingTimerTest {
    private static final long AWAKE_MS = RestingTimer.AWAKE.toMillis();

    private record Scheduled(long atNanos, Runnable task) {}

    private final PriorityQueue<Scheduled> scheduled =
            new PriorityQueue<>(Comparator.comparingLong(Scheduled::atNanos));
    private long nowNanos;
    private long restNanos = Long.MAX_VALUE;
    private int runs;
    private Runnable duringRun = () -> {};
    private final RestingTimer timer = new RestingTimer(
            (task, delayNanos) -> scheduled.add(new Scheduled(nowNanos + delayNanos, task)),
            () -> nowNanos,
            Duration.ofMillis(50),
            () -> {
                runs++;
                duringRun.run();
                return restNanos;
            });

    @BeforeEach
    void startAndComeToRest() {
        timer.start();
        assertThat(runsWithin(AWAKE_MS)).isEqualTo(101);
    }

    @Test
    void runsOnceASecondAtRest() {
        assertThat(runsWithin(60_000)).isEqualTo(60);
    }

    @Test
    void restsNoLongerThanTheTaskAllows() {
        restNanos = TimeUnit.MILLISECONDS.toNanos(250);
        assertThat(runsWithin(2_000)).isEqualTo(1 + 4);

        restNanos = 0;
        assertThat(runsWithin(1_250)).isEqualTo(1 + 20);
    }

    @Test
    void runsAtOnceWhenWokenAndThenKeepsTheShortIntervalForAWhile() {
        assertThat(runsWithin(10)).isZero();

        timer.wake();
        timer.wake();

        assertThat(runsWithin(0)).isEqualTo(1);
        assertThat(runsWithin(AWAKE_MS)).isEqualTo(100);
        assertThat(runsWithin(10_000)).isEqualTo(10);
    }

    @Test
    void doesNotRestAfterAWakeUpDuringTheTask() {
        duringRun = timer::wake;
        assertThat(runsWithin(1_000)).isEqualTo(1);
        duringRun = () -> {};

        assertThat(runsWithin(500)).isEqualTo(10);
    }

    private int runsWithin(long ms) {
        int before = runs;
        long until = nowNanos + TimeUnit.MILLISECONDS.toNanos(ms);
        while (scheduled.element().atNanos() <= until) {
            Scheduled next = scheduled.remove();
            nowNanos = next.atNanos();
            next.task().run();
        }
        nowNanos = until;
        return runs - before;
    }
}
