package io.millrace.sql.continuous;

import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.ResultRows;
import io.millrace.sql.SqlText;
import io.millrace.sql.TableUse;
import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Runs a query on the records of one window, with the types of these records only. */
final class WindowEvaluator {
    private final Evaluation evaluation;
    private final String relation;
    private final TopicQuery query;
    private final TableUse table;
    private final Set<List<String>> impliedFields;

    WindowEvaluator(Evaluation evaluation, Query parsed) {
        this.evaluation = evaluation;
        this.relation = parsed.relation();
        this.query = evaluation.prepare(parsed);
        this.table = parsed.tables().getFirst();
        this.impliedFields = RecordPlan.impliedFields(parsed.tree().findParents("relation_name"));
        evaluation.check(
                () -> query.runOnce(_ -> RecordSource.of(List.of()), () -> select(0, 0, (_, _, _, _, _) -> {})));
    }

    void run(RecordSource records, long startMs, long endMs, RowSink output) {
        try {
            evaluate(records, () -> select(startMs, endMs, output));
        } catch (QueryException e) {
            throw Evaluation.failedAt("the window from " + Amounts.time(startMs), e);
        } finally {
            query.warnings(WarningKind.MISSING_FIELD).stream()
                    .filter(warning -> !warning.contains(RecordPlan.PLACEHOLDER))
                    .forEach(evaluation.notices()::missingField);
            query.warnings(WarningKind.UNEXPECTED_TYPE).forEach(evaluation.notices()::once);
            evaluation.notices().skipped(query);
        }
    }

    /** Adds the fields that {@code value.*} needs, one at a time: an unneeded {@code Email} would stop {@code EXCLUDE (Email)} from matching {@code email}. */
    private void evaluate(RecordSource records, Runnable work) {
        query.forgetTypes();
        try {
            query.runOnce(_ -> records, work);
        } catch (QueryException e) {
            String message = String.valueOf(e.getMessage());
            List<String> missing = impliedFields.stream()
                    .filter(path -> e.kind() == QueryException.Kind.INVALID
                            && !table.paths().contains(path))
                    .filter(path -> path.getLast().equals(RecordPlan.PLACEHOLDER)
                            || message.contains(SqlText.identifier(path.getLast())))
                    .min(Comparator.comparing(path -> path.getLast().equals(RecordPlan.PLACEHOLDER)))
                    .orElseThrow(() -> e);
            table.paths().add(missing);
            try {
                evaluate(records, work);
            } finally {
                table.paths().remove(missing);
            }
        }
    }

    private void select(long startMs, long endMs, RowSink output) {
        ResultRows rows = ResultRows.of(
                evaluation.engine(),
                "(SELECT " + SqlText.literal(Amounts.time(startMs)) + " AS window_start, "
                        + SqlText.literal(Amounts.time(endMs)) + " AS window_end, * FROM " + relation + ')');
        List<ResultColumn> fields = new ArrayList<>(rows.columns());
        String key = RowEncoding.take(fields, RowEncoding.KEY);
        String headers = RowEncoding.take(fields, RowEncoding.HEADERS);
        rows.select(
                List.of(key, ResultRows.jsonObject(fields), headers),
                row -> output.send(
                        0,
                        startMs,
                        RowEncoding.bytes(row.get(0)),
                        RowEncoding.bytes(RecordPlan.removePlaceholders(row.get(1))),
                        RowEncoding.headers(row.get(2))));
    }
}
