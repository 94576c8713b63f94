package io.millrace.console.topics;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.table.TableList;
import io.millrace.api.table.TableSummary;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** Lists the Iceberg tables of the topics that the user may read. */
public record TablesPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) throws IOException {
        return JsonObject.of(entries().stream()
                .filter(entry -> request.finds(entry.name()))
                .sorted(Comparator.comparing(entry -> entry.health().problem().isEmpty()))
                .toList());
    }

    public List<TableSummary> entries() throws IOException {
        TableList all = view.operations()
                .find(TableList.TYPE, new TableList.Request("", ""))
                .orElse(new TableList(List.of(), 0, false, ""));
        List<LagRow> lags = all.rows().isEmpty()
                ? List.of()
                : view.report(ActivityQuery.Subject.LAG, "", LagRow.class).rows();
        return all.rows().stream()
                .map(row -> TableSummary.of(row, lags, all.nowMs()))
                .toList();
    }
}
