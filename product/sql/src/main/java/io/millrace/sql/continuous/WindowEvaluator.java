package io.millrace.sql.continuous;

import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.ResultRows;
import io.millrace.sql.SqlText;
import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.List;

/** Runs a query on the records of one window, with the types of these records only. */
final class WindowEvaluator {
    private final Evaluation evaluation;
    private final String relation;
    private final TopicQuery query;

    WindowEvaluator(Evaluation evaluation, Query parsed) {
        this.evaluation = evaluation;
        this.relation = parsed.relation();
        this.query = evaluation.prepare(parsed);
        evaluation.check(
                () -> query.runOnce(_ -> RecordSource.of(List.of()), () -> select(0, 0, (_, _, _, _, _) -> {})));
    }

    void run(RecordSource records, long startMs, long endMs, RowSink output) {
        query.forgetTypes();
        try {
            query.runOnce(_ -> records, () -> select(startMs, endMs, output));
        } catch (QueryException e) {
            throw Evaluation.failedAt("the window from " + Amounts.time(startMs), e);
        } finally {
            query.warnings(WarningKind.MISSING_FIELD, WarningKind.UNEXPECTED_TYPE)
                    .forEach(evaluation.notices()::once);
            evaluation.notices().skipped(query);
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
                        RowEncoding.bytes(row.get(1)),
                        RowEncoding.headers(row.get(2))));
    }
}
