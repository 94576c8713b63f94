package io.millrace.sql.continuous;

import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.RecordTypes;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.ResultRows;
import io.millrace.sql.TableUse;
import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import io.millrace.sql.syntax.SqlText;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Runs a query on the records of one window, with the types of these records only. */
final class WindowEvaluator {
    /** The rows are stored first, so that a failed attempt sends none. No topic can have this name. */
    private static final String ROWS = "\"the window\"";

    private static final int CHUNK_BYTES = 1 << 20;
    private static final int CHECKED_RECORDS_MAX = 1_000;

    /** The characters of the copies of masked values that are held at a time. */
    private static final int COPY_CHARACTERS_MAX = 4 << 20;

    private static final int COPY_OVERHEAD = 200;

    private record Place(int partition, long offset) {
        static Place of(ConsumerRecord<?, ?> entry) {
            return new Place(entry.partition(), entry.offset());
        }
    }

    private final Evaluation evaluation;
    private final String relation;
    private final TopicQuery query;
    private final TableUse table;
    private final Set<List<String>> impliedFields;
    private final FieldSpellings spellings;
    private final MaskedValues masked;
    private boolean hasCheckedFields;

    WindowEvaluator(Evaluation evaluation, Query parsed) {
        this.evaluation = evaluation;
        this.relation = parsed.relation();
        this.query = evaluation.prepare(parsed);
        this.table = parsed.tables().getFirst();
        var edits = new FieldEdits(parsed.tree());
        this.spellings = new FieldSpellings(parsed.tree(), table.paths(), edits.masks());
        this.masked = new MaskedValues(edits);
        this.impliedFields = RecordPlan.impliedFields(parsed.tree().findParents("relation_name"));
        evaluation.check(() -> query.runOnPart(_ -> RecordSource.of(List.of()), () -> store(0, 0)));
    }

    /** Sends no row if it fails. */
    void run(RecordSource records, long startMs, long endMs, RowSink output) {
        if (!hasCheckedFields) {
            checkFields(records);
            hasCheckedFields = true;
        }
        try {
            evaluate(records, () -> store(startMs, endMs));
        } finally {
            query.warnings(WarningKind.MISSING_FIELD).stream()
                    .filter(warning -> !warning.contains(RecordPlan.PLACEHOLDER))
                    .forEach(evaluation.notices()::missingField);
            query.warnings(WarningKind.TYPE_NOTE).forEach(evaluation.notices()::once);
            evaluation.notices().skipped(query);
        }
        evaluation
                .engine()
                .rows(
                        "FROM " + ROWS,
                        row -> output.send(
                                0,
                                startMs,
                                RowEncoding.bytes(row.get(0)),
                                RowEncoding.bytes(RecordPlan.removePlaceholders(row.get(1))),
                                RowEncoding.headers(row.get(2))));
    }

    private void checkFields(RecordSource records) {
        try (RecordSource.Cursor all = records.open()) {
            spellings.requireNoTypos(Stream.generate(all::next)
                    .takeWhile(Objects::nonNull)
                    .limit(CHECKED_RECORDS_MAX)
                    .map(RecordTypes.wholeValues(evaluation.decoding())));
        }
    }

    /**
     * Runs a window that has failed without the records for which the query fails alone. If it still fails, as when a sum overflows, all its records
     * are dead letters.
     */
    void runWithoutFailing(
            RecordSource records, long startMs, long endMs, RowSink output, Consumer<DeadLetter> deadLetters) {
        Map<Place, DeadLetter.Cause> failing = findFailing(records, () -> store(startMs, endMs));
        DeadLetter.Cause ofWindow = null;
        try {
            if (failing.size() < records.size()) {
                run(records.filter(entry -> !failing.containsKey(Place.of(entry))), startMs, endMs, output);
            }
        } catch (QueryException e) {
            requireDeadLetter(e);
            ofWindow = new DeadLetter.Cause(
                    DeadLetter.Reason.FAILED, "The window from " + Amounts.time(startMs) + " fails: " + e.getMessage());
        }
        try (RecordSource.Cursor all = records.open()) {
            for (var entry = all.next(); entry != null; entry = all.next()) {
                DeadLetter.Cause cause = failing.getOrDefault(Place.of(entry), ofWindow);
                if (cause != null) {
                    deadLetters.accept(new DeadLetter(entry, cause));
                }
            }
        }
    }

    private Map<Place, DeadLetter.Cause> findFailing(RecordSource records, Runnable work) {
        Map<Place, DeadLetter.Cause> failing = new HashMap<>();
        List<ConsumerRecord<byte[], byte[]>> chunk = new ArrayList<>();
        long bytes = 0;
        try (RecordSource.Cursor all = records.open()) {
            for (var entry = all.next(); entry != null; entry = all.next()) {
                if (bytes > CHUNK_BYTES) {
                    blame(chunk, work, failing);
                    chunk.clear();
                    bytes = 0;
                }
                chunk.add(entry);
                bytes += Stage.heapBytes(entry);
            }
        }
        blame(chunk, work, failing);
        return failing;
    }

    private void blame(
            List<ConsumerRecord<byte[], byte[]>> records, Runnable work, Map<Place, DeadLetter.Cause> failing) {
        try {
            evaluate(RecordSource.of(records), work);
        } catch (QueryException e) {
            requireDeadLetter(e);
            if (records.size() == 1) {
                failing.put(Place.of(records.getFirst()), DeadLetter.Cause.of(e));
            } else if (records.size() > 1) {
                blame(records.subList(0, records.size() / 2), work, failing);
                blame(records.subList(records.size() / 2, records.size()), work, failing);
            }
        }
    }

    private void requireDeadLetter(QueryException failure) {
        if (!evaluation.makesDeadLetter(failure)) {
            throw failure;
        }
    }

    /** Adds the fields that {@code value.*} needs, one at a time: an unneeded {@code Email} would stop {@code EXCLUDE (Email)} from matching {@code email}. */
    private void evaluate(RecordSource records, Runnable work) {
        query.forgetTypes();
        try {
            query.runOnPart(_ -> records, work);
            if (masked.hasMasks()) {
                requireMasked(records);
            }
        } catch (QueryException e) {
            String message = String.valueOf(e.getMessage());
            List<String> missing = impliedFields.stream()
                    .filter(path -> e.isMistake() && !table.paths().contains(path))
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

    private void store(long startMs, long endMs) {
        ResultRows rows = ResultRows.of(
                evaluation.engine(),
                "(SELECT " + SqlText.literal(Amounts.time(startMs)) + " AS window_start, "
                        + SqlText.literal(Amounts.time(endMs)) + " AS window_end, * FROM " + relation + ')');
        List<ResultColumn> fields = new ArrayList<>(rows.columns());
        String key = RowEncoding.take(fields, RowEncoding.KEY);
        String headers = RowEncoding.take(fields, RowEncoding.HEADERS);
        evaluation
                .engine()
                .execute("CREATE OR REPLACE TEMP TABLE %s AS SELECT %s::VARCHAR AS k, %s AS v, %s::VARCHAR AS h FROM %s"
                        .formatted(ROWS, key, ResultRows.jsonObject(fields), headers, rows.relation()));
    }

    /** A row does not name its records, so each is compared with the copies in all records. */
    private void requireMasked(RecordSource records) {
        var wholeValues = RecordTypes.wholeValues(evaluation.decoding());
        Map<String, JsonLeaf> copies = new HashMap<>();
        long characters = 0;
        try (RecordSource.Cursor all = records.open()) {
            for (var entry = all.next(); entry != null; entry = all.next()) {
                var found = masked.copiesIn(wholeValues.apply(entry));
                copies.putAll(found);
                characters += found.entrySet().stream()
                        .mapToLong(copy ->
                                copy.getKey().length() + copy.getValue().text().length() + COPY_OVERHEAD)
                        .sum();
                if (characters > COPY_CHARACTERS_MAX) {
                    checkRows(copies);
                    copies.clear();
                    characters = 0;
                }
            }
        }
        checkRows(copies);
    }

    private void checkRows(Map<String, JsonLeaf> copies) {
        evaluation.engine().rows("SELECT k, v FROM " + ROWS, row -> {
            masked.requireNoneOf(copies, masked.passedOn(RowEncoding.KEY, row.get(0)));
            masked.requireNoneOf(copies, masked.passedOn(RowEncoding.VALUE, row.get(1)));
        });
    }
}
