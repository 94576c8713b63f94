package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadMeterTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    @Test
    void reportsTheReachedRateIfTheClusterFallsBehind() {
        var meter = new LoadMeter(0, SECOND);
        for (int i = 0; i < 1_000; i++) {
            meter.record(1, i * MILLI, 5 * SECOND + i * MILLI * 10);
        }

        assertThat(meter.summary().recordsPerSecond()).isCloseTo(100, within(1.0));
    }

    @Test
    void countsOnlyRecordsThatWereDueInTheMeasuredTime() {
        var meter = new LoadMeter(SECOND, 3 * SECOND);
        meter.record(100, SECOND - 1, SECOND + MILLI);
        meter.record(100, SECOND, SECOND + MILLI);
        meter.record(100, 3 * SECOND - 1, 3 * SECOND);
        meter.record(100, 3 * SECOND, 4 * SECOND);

        LoadSummary summary = meter.summary();
        assertThat(summary.records()).isEqualTo(2);
        assertThat(summary.bytes()).isEqualTo(200);
        assertThat(summary.recordsPerSecond()).isEqualTo(1.0);
    }

    @Test
    void showsEachSecondAndKeepsTheTotal() {
        var meter = new LoadMeter(0, 10 * SECOND);
        for (int i = 1; i <= 100; i++) {
            meter.record(1, 0, i * MILLI);
        }
        assertThat(meter.next().getTotalCount()).isEqualTo(100);
        assertThat(meter.next().getTotalCount()).isZero();
        Map<String, Double> latency = meter.summary().latency().byName();
        assertThat(latency.get("p50")).isCloseTo(50, within(0.1));
        assertThat(latency.get("p99")).isCloseTo(99, within(0.1));
        assertThat(latency.get("max")).isCloseTo(100, within(0.1));
    }

    @Test
    void recordsAreDueAtAConstantRateHoweverLateTheyAreSent() {
        var schedule = new SendSchedule(5 * SECOND, 4);
        assertThat(schedule.dueNanos(0, 0)).isEqualTo(5 * SECOND);
        assertThat(schedule.dueNanos(6, 99 * SECOND)).isEqualTo(6 * SECOND + 500 * MILLI);
        assertThat(new SendSchedule(5 * SECOND, 0).dueNanos(6, 99 * SECOND)).isEqualTo(99 * SECOND);
    }
}
