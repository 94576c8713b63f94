package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.table.TableHealth;
import io.millrace.api.table.TableList;
import java.util.List;
import java.util.Map;

/** Reports the Iceberg tables that have stopped, or lack records. */
final class TableChecks {
    private static final int FINDINGS_MAX = 10;

    private TableChecks() {}

    /** Runs as a {@link Diagnosis.Check}. */
    static String check(Diagnosis diagnosis, ClusterFacts facts, List<LagRow> lags) {
        List<TableList.Row> all = facts.tables();
        List<Map.Entry<String, TableHealth>> bad = all.stream()
                .map(row -> Map.entry(row.name(), TableHealth.of(row, lags, facts.nowMs())))
                .filter(table -> !table.getValue().problem().isEmpty())
                .toList();
        bad.stream()
                .limit(FINDINGS_MAX)
                .forEach(table -> diagnosis.error(
                        "Table " + table.getKey() + " (" + table.getValue().state() + "): "
                                + table.getValue().problem(),
                        "Repair the cause, and run its 'millrace table create NAME' again, unless a worker has it. 'millrace table delete "
                                + table.getKey() + "' gives it up."));
        diagnosis.addForAny(
                Diagnosis.Level.ERROR,
                "Further tables that need attention",
                bad.stream().skip(FINDINGS_MAX).map(Map.Entry::getKey),
                "See 'millrace table status'.");
        diagnosis.addForAny(
                Diagnosis.Level.HINT,
                "Tables that lack records which did not fit their columns",
                all.stream()
                        .filter(row -> row.table().totals().deadLetters() > 0)
                        .map(TableList.Row::name),
                "'millrace table status' counts them. They are in the topic of --dead-letters, by default dlq.NAME-table.");
        return all.isEmpty() ? "" : "No table has failed or is stalled.";
    }
}
