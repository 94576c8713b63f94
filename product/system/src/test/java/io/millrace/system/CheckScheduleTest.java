package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckScheduleTest {
    private final CheckSchedule<Integer> schedule = new CheckSchedule<>();

    @ParameterizedTest
    @CsvSource({"1, 60", "1000, 60", "1001, 30", "20000, 3"})
    void looksAtAllPartitionsLessOftenIfThereAreMore(int count, int expected) {
        List<Integer> all = IntStream.range(0, count).boxed().toList();

        assertThat(IntStream.range(0, 60)
                        .map(_ -> schedule.nextRound(0, () -> all).size())
                        .filter(size -> size > 0))
                .hasSize(expected)
                .containsOnly(count);
    }

    @Test
    void returnsAPartitionOnceAtItsEarliestTime() {
        List<Integer> all = IntStream.range(0, 10_000).boxed().toList();
        assertThat(schedule.nextRound(0, () -> all)).isEqualTo(all);

        schedule.dueAt(1, 200);
        schedule.dueAt(1, 100);
        schedule.dueAt(1, 300);
        schedule.dueAt(2, 100);
        schedule.dueNow(3);
        schedule.dueAt(4, CheckSchedule.NEVER_MS);

        assertThat(schedule.nextRound(99, () -> all)).containsExactly(3);
        assertThat(schedule.nextRound(100, () -> all)).containsExactly(1, 2);
        assertThat(schedule.nextRound(Long.MAX_VALUE, () -> all)).isEmpty();
    }
}
