package io.millrace.benchmarks.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventResultsTest {
    private static final long MS = 1_000_000;

    private final RecordTimes times = new RecordTimes();

    @Test
    void countsRecordAsUnreadWhenAnotherHasTakenItsOffset() {
        times.acknowledged(0, 7, 1, 2);
        times.delivered(0, 7, 3, 4);
        assertThat(times.unreadCount()).isEqualTo(1);
        times.delivered(0, 7, 1, 5);
        assertThat(times.unreadCount()).isZero();
    }

    @Test
    void countsPauseInTheSecondInWhichTheRecordWasDue() {
        times.acknowledged(0, 0, 500 * MS, 3_500 * MS);
        times.acknowledged(1, 0, 1_500 * MS, 1_510 * MS);
        times.acknowledged(1, 1, 2_000 * MS, 2_020 * MS);
        assertThat(new Phase(0, 1, 50, times.dueBetween(0, 2_000 * MS)).p99MsBySecond())
                .containsExactly(3_000.0, 10.0);
    }

    @Test
    void reportsOtherEventsBesideAFailedOne() {
        var run = new RunResult(
                "Kafka",
                Map.of(Event.QUIET, phase(1), Event.KILLED_LEADER, phase(10)),
                Set.of(Event.COMPACTION),
                List.of("The cause"),
                200,
                1);
        List<Event> events = List.of(Event.values());
        assertThat(EventTable.markdown(events, List.of(run)))
                .contains(
                        "| Killed leader | Kafka | 990 | 10.0 | 1000 | 1980 | 2000 | 3.0 | 50.0 |",
                        "| Compaction | Kafka | failed |",
                        "| Uploads | Kafka | not run |",
                        "read 199 of 200",
                        "The cause");
        assertThat(EventChart.svg(events, List.of(run), 100))
                .contains(">failed<", ">not run<", ">100 ms<")
                .doesNotContain("NaN", ">10 s<");
    }

    private static Phase phase(double stepMs) {
        return new Phase(
                0,
                3,
                50,
                IntStream.rangeClosed(1, 100)
                        .mapToObj(i -> new RecordTimes.Sample(0, i, i * stepMs, 2 * i * stepMs))
                        .toList());
    }
}
