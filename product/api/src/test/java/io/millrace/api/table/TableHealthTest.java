package io.millrace.api.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.metadata.state.StoredTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableHealthTest {
    private static final long MINUTE_MS = 60_000;

    /** The last commit was at the time 0. */
    private static String state(long intervalMs, long waitedMs, long nowMs) {
        var place = new StoredTable.Place("file:///t", "", "", false, "");
        var table = new StoredTable(
                "id", "", "t", "", place, "m", "", new StoredTable.Totals(1, 1, 1, 0, 0, intervalMs), "");
        var lag = new LagRow(TableNames.group("t"), "t", 0, 1, 2, 1, waitedMs, "consumer", false);
        return TableHealth.of(new TableList.Row("t", table), List.of(lag), nowMs)
                .state();
    }

    @Test
    void stallsTenMinutesAfterACommitWasDue() {
        assertThat(state(MINUTE_MS, 12 * MINUTE_MS, 12 * MINUTE_MS)).isEqualTo("stalled");
        assertThat(state(60 * MINUTE_MS, 59 * MINUTE_MS, 59 * MINUTE_MS)).isEqualTo("behind");
        assertThat(state(60 * MINUTE_MS, 71 * MINUTE_MS, 71 * MINUTE_MS)).isEqualTo("stalled");
    }

    @Test
    void backlogAndFirstRecordAfterAPauseAreNoStall() {
        assertThat(state(MINUTE_MS, 900 * MINUTE_MS, MINUTE_MS)).isEqualTo("behind");
        assertThat(state(MINUTE_MS, MINUTE_MS, 900 * MINUTE_MS)).isEqualTo("behind");
    }

    @Test
    void tableOfANightlyJobIsOnlyBehind() {
        assertThat(state(0, 900 * MINUTE_MS, 900 * MINUTE_MS)).isEqualTo("behind");
    }
}
