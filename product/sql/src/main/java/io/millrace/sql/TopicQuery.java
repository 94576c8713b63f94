package io.millrace.sql;

import io.millrace.formats.RecordDecoding;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs a query on the records of its topics, any number of times. It owns the views of these topics in its engine. For one thread, except for the progress. */
public final class TopicQuery {
    private static final long SAMPLE_RECORDS = 100;
    private static final int THREADS_MAX = 4;

    /** Aggregates whose result depends on the order of their input. */
    private static final Set<String> ORDERED = Set.of(
            "first",
            "last",
            "any_value",
            "arbitrary",
            "list",
            "array_agg",
            "string_agg",
            "group_concat",
            "listagg",
            "json_group_array");

    private final Query query;
    private final List<TopicTable> tables;
    private final TextRounding textRounding;
    private final AbsentFields absentFields;
    private List<String> addedFields = List.of();
    private List<String> roundingWarnings = List.of();

    /** @param skipsUndecodable otherwise such a record fails the query */
    public TopicQuery(Engine engine, Query query, RecordDecoding decoding, boolean skipsUndecodable) {
        this.query = query;
        this.textRounding = new TextRounding(engine, query);
        this.absentFields = new AbsentFields(engine, query);
        int threads = Collections.disjoint(ORDERED, query.tree().findValuesAsText("function_name")) ? THREADS_MAX : 1;
        tables = query.tables().stream()
                .map(use -> new TopicTable(engine, use, decoding, skipsUndecodable, threads))
                .toList();
    }

    /**
     * Runs statements with the types of the first records, and again whenever a later record needs wider types.
     *
     * @param work reads {@link Query#relation}. It must replace the effects of its previous attempt
     */
    public void run(Function<TableUse, RecordSource> sources, Runnable work) {
        long sample = query.describesTypes() ? Long.MAX_VALUE : SAMPLE_RECORDS;
        tables.forEach(table -> table.start(sources));
        infer(sample);
        while (true) {
            try {
                attempt(work);
                inferUnreadTables();
                if (!isOutdated()) {
                    // A late record can give text to a field without values, which leaves the view unchanged.
                    roundingWarnings = textRounding.check(tables, () -> {});
                    return;
                }
            } catch (QueryException e) {
                tables.forEach(TopicTable::rethrowFailure);
                while (!isOutdated()) {
                    if (!mayDependOnTypes(e) || tables.stream().allMatch(TopicTable::isComplete)) {
                        throw e;
                    }
                    sample = Math.max(sample, TopicScan.CHUNK_ROWS) * TopicTable.GROWTH;
                    infer(sample);
                }
            }
        }
    }

    /**
     * Infers the types from all records first, and then runs the work exactly once. The types also fit the records of earlier runs.
     *
     * @param work reads {@link Query#relation}, for example with {@link ResultRows}
     */
    public void runOnce(Function<TableUse, RecordSource> sources, Runnable work) {
        tables.forEach(table -> table.start(sources));
        infer(Long.MAX_VALUE);
        try {
            attempt(work);
        } catch (QueryException e) {
            tables.forEach(TopicTable::rethrowFailure);
            throw e;
        }
    }

    /** Makes the types of the next run depend only on its own records. */
    public void forgetTypes() {
        tables.forEach(TopicTable::forgetTypes);
    }

    private void attempt(Runnable work) {
        try {
            tables.forEach(TopicTable::bind);
            runWithAbsentFields(() -> roundingWarnings = textRounding.check(tables, work));
            tables.forEach(TopicTable::rethrowFailure);
        } finally {
            tables.forEach(TopicTable::closeScans);
        }
    }

    /** A statement that DuckDB cannot bind has had no effects. */
    private void runWithAbsentFields(Runnable work) {
        addedFields = List.of();
        try {
            work.run();
        } catch (QueryException e) {
            if (e.kind() != QueryException.Kind.INVALID
                    || tables.isEmpty()
                    || isOutdated()
                    || !tables.stream().allMatch(TopicTable::isComplete)) {
                throw e;
            }
            String views = tables.stream().map(TopicTable::viewText).collect(Collectors.joining(";"));
            addedFields = absentFields.declare(views, e).orElseThrow(() -> e).added();
            work.run();
        }
    }

    /**
     * DuckDB leaves out a pass if the types show that no row can match, as for {@code n * 2 = 3} with integers. That holds only if all records
     * have these types. If a table has several passes, a short one does not show that the others have run.
     */
    private void inferUnreadTables() {
        tables.stream()
                .filter(table -> !table.isChecked() && (!table.wasRead() || query.repeatsTable()))
                .forEach(table -> table.infer(Long.MAX_VALUE));
    }

    private void infer(long records) {
        tables.forEach(table -> table.infer(records));
    }

    private boolean isOutdated() {
        return tables.stream().anyMatch(TopicTable::isOutdated);
    }

    /** Other mistakes are reported without reading the whole topic. */
    private boolean mayDependOnTypes(QueryException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("Binder Error: Referenced")) {
            return query.expandsFields();
        }
        return (message.startsWith("Binder") && !message.contains("GROUP BY"))
                || message.startsWith("Conversion")
                || message.startsWith("Out of Range")
                || message.contains("must be a STRUCT");
    }

    /** The number of undecodable records in the last run. */
    public long skipped() {
        return tables.stream().mapToLong(TopicTable::skipped).sum();
    }

    /** Sentences about the skipped records of the last run, and about types and fields that the user may not expect. */
    public List<String> warnings(WarningKind... kinds) {
        Set<String> warnings = new LinkedHashSet<>();
        for (WarningKind kind : kinds) {
            tables.forEach(table -> table.warnings(kind, warnings::add));
            if (kind == WarningKind.UNEXPECTED_TYPE) {
                warnings.addAll(roundingWarnings);
                AmbiguousSortKeys.warnings(query, tables).forEach(warnings::add);
                addedFields.forEach(name -> warnings.add("The nested field '" + name
                        + "' is NULL in the records that lack it. If all should have it, check its spelling."));
            }
        }
        return List.copyOf(warnings);
    }

    public long recordsRead() {
        return tables.stream().mapToLong(TopicTable::read).sum();
    }

    public long recordsExpected() {
        return tables.stream().mapToLong(TopicTable::size).sum();
    }
}
