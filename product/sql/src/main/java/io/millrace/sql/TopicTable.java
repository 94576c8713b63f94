package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.sql.syntax.Comparisons;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.TextLookup;
import io.millrace.sql.text.ComparedField;
import io.millrace.sql.text.LookupTexts;
import java.io.Serial;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The view of one topic, with the types that its records have had so far. */
final class TopicTable {
    /** Each further attempt of a query knows the types of so many times more records, which limits the repeated work. */
    static final int GROWTH = 8;

    /** This type fits almost every expression, but DuckDB reads no records for a condition on it. */
    private static final String UNTYPED = "\"NULL\"";

    private final Engine engine;
    private final TableUse use;
    private final RecordDecoding decoding;
    private final boolean skipsUndecodable;
    private final int threadsMax;
    private final Predicate<String> isCompared;
    private final List<TextLookup> lookups;
    private final String function;
    private final Queue<TopicScan> scans = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile RecordSource source = RecordSource.of(List.of());
    private volatile List<PartReader> readers = List.of();
    private volatile LookupTexts lookedUp = new LookupTexts(List.of());
    private volatile String view = "";
    private volatile FieldRoles roles = FieldRoles.NONE;
    private volatile boolean allowsText;
    private volatile Predicate<String> keepsDecimal = _ -> true;

    /** The types cover all records of the source. */
    private volatile boolean complete;

    /** DuckDB has asked for rows in this attempt. */
    private volatile boolean wasRead;

    /** Ends an attempt whose types are too narrow. */
    private static final class OutdatedTypesException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;
    }

    TopicTable(
            Engine engine,
            TableUse use,
            RecordDecoding decoding,
            boolean skipsUndecodable,
            int threadsMax,
            JsonNode tree) {
        this.isCompared = Comparisons.mayDependOnText(tree);
        this.lookups = TextLookup.allOf(tree).stream()
                .filter(lookup -> isCompared.test(lookup.text()))
                .toList();
        this.engine = engine;
        this.use = use;
        this.decoding = decoding;
        this.skipsUndecodable = skipsUndecodable;
        this.threadsMax = threadsMax;
        forgetTypes();
        function = engine.register(new TopicFunction(this));
        if (use.latest()) {
            engine.execute("CREATE SCHEMA IF NOT EXISTS " + TableUse.LATEST_SCHEMA);
        }
    }

    void forgetTypes() {
        readers = newReaders();
    }

    private List<PartReader> newReaders() {
        return Stream.of(RecordPart.values())
                .filter(part -> use.uses(part.label()))
                .map(part -> new PartReader(part, decoding, use, isCompared))
                .toList();
    }

    void start(Function<TableUse, RecordSource> sources) {
        source = sources.apply(use);
        lookedUp = new LookupTexts(lookups);
        scans.clear();
        failure.set(null);
        complete = readers.isEmpty();
        adaptTo(FieldRoles.NONE, false);
        keepsDecimal = _ -> true;
    }

    /** Lets the query's use of the fields decide what the records leave open, until the next start. */
    void adaptTo(FieldRoles roles, boolean allowsText) {
        this.roles = roles;
        this.allowsText = allowsText;
    }

    /** Makes the fractions of the other fields DOUBLE if that holds them, until the next start. */
    void useDoublesExcept(Predicate<String> fields) {
        keepsDecimal = fields;
    }

    private Shape.Typing typing() {
        Predicate<String> prefersDecimal = keepsDecimal.and(use.prefersDecimal());
        return complete
                ? new Shape.Typing(UNTYPED, roles, allowsText, prefersDecimal)
                : Shape.Typing.of("VARCHAR", prefersDecimal);
    }

    /** Widens the types to fit the first records. */
    void infer(long records) {
        if (!complete) {
            try (TopicScan scan = scan()) {
                complete = scan.inferUpTo(records);
            }
        }
    }

    /** A pass has checked the types of all records. */
    boolean isChecked() {
        return scans.stream().anyMatch(TopicScan::hasReachedEnd);
    }

    boolean isComplete() {
        return complete;
    }

    boolean wasRead() {
        return wasRead;
    }

    /** Gives the view the current types. */
    void bind() {
        wasRead = false;
        String current = viewText();
        if (!current.equals(view)) {
            engine.execute(current);
            view = current;
        }
    }

    boolean isOutdated() {
        return !viewText().equals(view);
    }

    boolean hasField(String part, String name) {
        return readers.stream().anyMatch(reader -> reader.part().label().equals(part) && reader.hasField(name));
    }

    String viewText() {
        Shape.Typing typing = typing();
        List<String> columns = new ArrayList<>();
        for (PartReader reader : readers) {
            String name = reader.part().label();
            columns.add("json_transform(" + name + "_json, to_json(" + SqlText.literal(reader.type(typing)) + ")) AS "
                    + name);
        }
        columns.add("json_transform(headers_json, '\"MAP(VARCHAR, VARCHAR)\"') AS headers");
        columns.add("make_timestamptz(nullif(time_ms, -1) * 1000) AS time");
        if (use.isPattern()) {
            columns.add("record_topic AS topic");
        }
        columns.add("record_partition AS partition, record_offset AS \"offset\"");
        Stream.of("key", "value")
                .filter(part -> use.uses(part + "Text"))
                .forEach(part -> columns.add(part + "_text AS " + part + "Text"));
        // The comment makes the rows of an attempt outdated if they lack the defaults of a newer schema.
        return "/* " + readers.stream().mapToInt(PartReader::schemaChanges).sum() + " */ CREATE OR REPLACE VIEW "
                + use.viewName() + " AS SELECT " + String.join(", ", columns) + " FROM "
                + (use.latest() ? latestRecords() : function + "()");
    }

    /** Offsets order the records of one partition. A key is in several if partitions were added. Values stay out of the window, where DuckDB cannot spill wide rows. */
    private String latestRecords() {
        return """
            (WITH keyed AS MATERIALIZED (FROM %1$s() WHERE key_bytes IS NOT NULL)
            FROM keyed SEMI JOIN (
              SELECT %2$s record_partition, max(record_offset) AS record_offset FROM keyed GROUP BY %2$s key_bytes, record_partition
              QUALIFY lead(record_partition) OVER (
                PARTITION BY %2$s key_bytes ORDER BY arg_max(time_ms, keyed.record_offset), record_partition) IS NULL)
              USING (%2$s record_partition, record_offset)
            WHERE NOT deleted)""".formatted(function, use.isPattern() ? "record_topic," : "");
    }

    TopicScan scan() {
        var scan = new TopicScan(source, readers, skipsUndecodable);
        scans.add(scan);
        return scan;
    }

    /** The next rows for DuckDB, which all fit the view. Empty at the end. */
    List<TopicRow> next(TopicScan scan) {
        wasRead = true;
        while (true) {
            List<TopicRow> rows = scan.next();
            if (isOutdated()) {
                scan.inferUpTo(scan.read() * GROWTH);
                throw new OutdatedTypesException();
            }
            boolean skippedAny = !use.latest() && rows.removeIf(TopicRow::skipped);
            if (!skippedAny || !rows.isEmpty()) {
                if (!lookedUp.isEmpty()) {
                    rows.forEach(this::lookUp);
                }
                return rows;
            }
        }
    }

    private void lookUp(TopicRow row) {
        lookedUp.add(row.key());
        lookedUp.add(row.value());
        lookedUp.add(use.uses("keyText") ? row.text(TopicRow.Column.KEY_TEXT) : null);
        lookedUp.add(use.uses("valueText") ? row.text(TopicRow.Column.VALUE_TEXT) : null);
        lookedUp.add(row.text(TopicRow.Column.HEADERS_JSON));
    }

    void failed(Throwable cause) {
        engine.functionFailed();
        if (!(cause instanceof OutdatedTypesException)) {
            failure.compareAndSet(null, cause);
        }
    }

    void rethrowFailure() {
        Throwable cause = failure.get();
        if (cause != null) {
            Throwables.throwIfUnchecked(cause);
        }
    }

    void closeScans() {
        scans.forEach(TopicScan::close);
    }

    String function() {
        return function;
    }

    int threadsMax() {
        return threadsMax;
    }

    long size() {
        return source.size();
    }

    /** The progress of the newest pass. */
    long read() {
        return scans.stream()
                .mapToLong(TopicScan::read)
                .filter(read -> read > 0)
                .reduce(0, (_, newer) -> newer);
    }

    /** All passes skip the same records, so only the longest counts. */
    long skipped() {
        return scans.stream().mapToLong(TopicScan::skipped).max().orElse(0);
    }

    String topic() {
        return use.topic();
    }

    Stream<ComparedField> comparedFields() {
        return Stream.concat(
                readers.stream().flatMap(reader -> reader.comparedFields().stream()), lookedUp.fields(use.topic()));
    }

    /** Returns the paths of the fields that none of the records so far has. */
    List<String> missingFields() {
        return readers.stream()
                .flatMap(reader -> reader.missingFields(roles).stream())
                .toList();
    }

    /** Returns the paths of the fields that none of these records has. They do not change the types. */
    List<String> missingFieldsIn(Function<TableUse, RecordSource> sources) {
        List<PartReader> others = newReaders();
        try (var scan = new TopicScan(sources.apply(use), others, true)) {
            scan.inferUpTo(Long.MAX_VALUE);
        }
        return others.stream()
                .flatMap(reader -> reader.missingFields(roles).stream())
                .toList();
    }

    boolean namesField(String path) {
        return use.paths().stream()
                .anyMatch(steps -> String.join(".", steps).replace(".[]", "[]").equals(path));
    }

    void findMisreadFields(Supplier<FieldRoles> uses, Set<String> names, Consumer<String> problems) {
        readers.forEach(reader -> reader.findMisreadFields(uses, names, problems));
    }

    void warnOfUses(Consumer<String> warnings) {
        readers.forEach(reader -> reader.warnOfUses(typing(), warnings));
    }

    void warnings(WarningKind kind, Consumer<String> warnings) {
        if (kind != WarningKind.SKIPPED_RECORDS) {
            readers.forEach(reader -> reader.warnings(kind, warnings));
            return;
        }
        scans.stream()
                .filter(scan -> scan.skipped() > 0)
                .max(Comparator.comparingLong(TopicScan::skipped))
                .ifPresent(scan -> warnings.accept("Skipped " + scan.skipped()
                        + (scan.skipped() == 1 ? " record. " : " records, such as this one: ") + scan.firstProblem()));
    }
}
