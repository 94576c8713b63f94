package io.millrace.api.table;

import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.metadata.state.StoredTable;
import java.util.List;

/** What the console shows of a table. */
public record TableSummary(
        String name,
        String topic,
        String owner,
        String group,
        String location,
        StoredTable.Totals totals,
        TableHealth health) {
    /** @param lags may have the rows of other groups */
    public static TableSummary of(TableList.Row row, List<LagRow> lags, long nowMs) {
        StoredTable table = row.table();
        return new TableSummary(
                row.name(),
                table.topic(),
                table.owner(),
                TableNames.group(row.name()),
                table.place().location(),
                table.totals(),
                TableHealth.of(row, lags, nowMs));
    }
}
