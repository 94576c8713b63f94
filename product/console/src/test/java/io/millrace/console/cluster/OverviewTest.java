package io.millrace.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.console.cluster.TrafficHistory.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverviewTest {
    /** Broker 2 has restarted, and broker 3 is too old to keep samples. */
    @Test
    void matchesSamplesOfBrokersFromTheNewestOn() {
        List<TrafficRow> rows = List.of(
                row(1, 10_000), row(1, 15_000), row(1, 20_000), row(1, 20_100), row(2, 0), row(2, 300), row(3, 7));

        assertThat(TrafficHistory.of(rows, 100_000))
                .containsExactly(
                        new Sample(89_900, List.of(row(1, 10_000))),
                        new Sample(94_900, List.of(row(1, 15_000), row(2, 0))));
    }

    private static TrafficRow row(int broker, long monotonicMs) {
        return new TrafficRow(broker, monotonicMs, 0, 0, 0, 0, "", "");
    }
}
