package io.millrace.sql;

import com.google.common.base.Suppliers;
import io.millrace.formats.RecordDecoding;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.Signatures;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
    private final AnswerChecks checks;
    private final MissingFields missingFields;
    private final Supplier<FieldRoles> roles;

    /** @param skipsUndecodable otherwise such a record fails the query */
    public TopicQuery(Engine engine, Query query, RecordDecoding decoding, boolean skipsUndecodable) {
        this.query = query;
        Supplier<Signatures> signatures = Suppliers.memoize(() -> FunctionCatalog.signatures(engine, query));
        this.roles = Suppliers.memoize(() -> new FieldRoles(query.tree(), signatures.get()));
        FunctionCatalog.correctOverloads(engine, query);
        int threads = Collections.disjoint(ORDERED, query.tree().findValuesAsText("function_name")) ? THREADS_MAX : 1;
        tables = query.tables().stream()
                .map(use -> new TopicTable(engine, use, decoding, skipsUndecodable, threads, query.tree()))
                .toList();
        checks = new AnswerChecks(engine, query, tables, signatures, roles);
        missingFields = new MissingFields(query, tables);
    }

    /** Lets {@link #run} accept a field that its own records lack, if one of these has it. They are read only in that case. */
    public void acceptFieldsOf(Function<TableUse, RecordSource> sources) {
        missingFields.alsoLookIn(sources);
    }

    /**
     * Runs statements with the types of the first records, and again whenever a later record needs wider types.
     *
     * @param work reads {@link Query#relation}. It must replace the effects of its previous attempt
     * @throws QueryException also after the work, if its result can be wrong. So the work must not publish the result
     */
    public void run(Function<TableUse, RecordSource> sources, Runnable work) {
        long sample = query.describesTypes() ? Long.MAX_VALUE : SAMPLE_RECORDS;
        tables.forEach(table -> table.start(sources));
        infer(sample);
        while (true) {
            try {
                attempt(work);
                inferUnreadTables();
            } catch (QueryException e) {
                tables.forEach(TopicTable::rethrowFailure);
                avoidDecimals(e);
                while (!isOutdated() && mayDependOnTypes(e) && !tables.stream().allMatch(TopicTable::isComplete)) {
                    sample = Math.max(sample, TopicScan.CHUNK_ROWS) * TopicTable.GROWTH;
                    infer(sample);
                }
                if (!isOutdated()) {
                    if (mayDependOnTypes(e)) {
                        missingFields.require();
                    }
                    adaptTypesOrThrow(e, false);
                }
                continue;
            }
            missingFields.require();
            if (!isOutdated()) {
                checks.requireRightComparisons();
                return;
            }
        }
    }

    /**
     * Runs the work on a part of a topic, with the types of all records of that part and of earlier runs. The rest of the topic can have text in a
     * field that has only numbers here. So if the query fails, it runs once more with text wherever it needs text.
     *
     * @param work reads {@link Query#relation}. It must replace the effects of its previous attempt
     */
    public void runOnPart(Function<TableUse, RecordSource> sources, Runnable work) {
        tables.forEach(table -> table.start(sources));
        infer(Long.MAX_VALUE);
        while (true) {
            try {
                attempt(work);
                break;
            } catch (QueryException e) {
                tables.forEach(TopicTable::rethrowFailure);
                avoidDecimals(e);
                adaptTypesOrThrow(e, true);
            }
        }
        checks.requireRightComparisons();
    }

    /** Identifies the types with which the work runs. */
    public String types() {
        return tables.stream().map(TopicTable::viewText).collect(Collectors.joining(";"));
    }

    /** Gives the fields the types that the query needs. If that changes nothing, as at the second call, the failure is final. */
    private void adaptTypesOrThrow(QueryException failure, boolean allowsText) {
        if (mayDependOnTypes(failure)) {
            tables.forEach(table -> table.adaptTo(roles.get(), allowsText));
        }
        if (!isOutdated()) {
            throw failure;
        }
    }

    /** DuckDB rounds or overflows in some expressions with decimals, and not with DOUBLE. The fields of a sum keep their decimals. */
    private void avoidDecimals(QueryException failure) {
        if (!isOutdated() && failure.concernsDecimal()) {
            Predicate<String> isSummed = query.summedFields();
            tables.forEach(table -> table.useDoublesExcept(isSummed));
        }
    }

    /** Makes the types of the next run depend only on its own records. */
    public void forgetTypes() {
        tables.forEach(TopicTable::forgetTypes);
    }

    private void attempt(Runnable work) {
        try {
            tables.forEach(TopicTable::bind);
            checks.runWithoutRounding(work);
            tables.forEach(TopicTable::rethrowFailure);
        } finally {
            tables.forEach(TopicTable::closeScans);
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
        return switch (failure.kind()) {
            case MISTYPED, BAD_VALUE -> true;
            case INVALID -> query.expandsFields();
            case UNDECODABLE, FAILED, CANCELLED -> false;
        };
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
            if (kind == WarningKind.TYPE_NOTE) {
                tables.forEach(table -> table.warnOfUses(warnings::add));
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
