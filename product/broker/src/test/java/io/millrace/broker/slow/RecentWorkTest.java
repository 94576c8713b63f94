package io.millrace.broker.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.slow.WorkReport;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Broker 0 waits for broker 1. */
class RecentWorkTest {
    private final RecentWork work = new RecentWork(0, 0);
    private long seconds;
    private boolean isActive = true;

    /** @param waitsMs of one second each; negative for a second without appends */
    private WorkReport after(long... waitsMs) {
        WorkReport report = new WorkReport(0, false, 0, 0, Map.of(), Set.of());
        for (long ms : waitsMs) {
            seconds++;
            var sources = new WorkSources(
                    () -> ms < 0 ? Map.of() : Map.of(1, TimeUnit.MILLISECONDS.toNanos(ms)),
                    () -> seconds * 1_000,
                    () -> seconds * 3_000);
            report = work.add(sources, _ -> isActive, TimeUnit.SECONDS.toNanos(seconds));
        }
        return report;
    }

    @Test
    void ignoresAPauseOfThreeSecondsButNotAFaultThatReturns() {
        assertThat(after(5, 5, 1_000, 2_000, 3_000, 5).waitMs()).containsEntry(1, 5L);
        assertThat(after(5, 5, 700).waitMs()).containsEntry(1, 700L);
        assertThat(after(5, 5, 5, 5, 5, 5, 5, 5, 5).waitMs()).containsEntry(1, 5L);
    }

    @Test
    void reportsTheLongestOfFewWaitsAsRare() {
        assertThat(after(5, -1, 900, -1, 7))
                .isEqualTo(new WorkReport(0, true, 1_000, 3_000, Map.of(1, 900L), Set.of(1)));
    }

    @Test
    void forgetsTheWaitsForABrokerThatIsFenced() {
        assertThat(after(900, 900, 900, 900).waitMs()).containsEntry(1, 900L);
        isActive = false;
        after(-1);
        isActive = true;

        assertThat(after(5, 5, 5, 5).waitMs()).containsEntry(1, 5L);
    }
}
