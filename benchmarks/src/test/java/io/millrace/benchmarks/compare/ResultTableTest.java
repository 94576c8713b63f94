package io.millrace.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmarks.compare.ResultTable.Ratio;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultTableTest {
    private final ResultTable table = new ResultTable(List.of("a", "b"), List.of(new Ratio("b", "a")));

    @Test
    void takesRatiosWithinEachRound() {
        List.of(10.0, 20.0, 40.0).forEach(value -> table.add("CPU", "a", value));
        List.of(5.0, 18.0, 12.0).forEach(value -> table.add("CPU", "b", value));

        assertThat(table.markdown()).isEqualTo("""
                | | a | b | b ÷ a |
                |---|---|---|---|
                | CPU | 20.0 | 12.0 | 0.5 (0.4–0.7) |
                """);
    }

    @Test
    void leavesCellsWithoutValuesEmpty() {
        table.add("Start", "a", 1234);

        assertThat(table.markdown()).endsWith("| Start | 1230 |  |  |\n");
    }
}
