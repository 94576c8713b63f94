package io.millrace.sql.continuous;

import com.google.common.base.Verify;
import com.google.common.collect.Multimaps;
import io.millrace.formats.HeaderNames;
import io.millrace.formats.registry.RecordPart;
import io.millrace.sql.DecodedRecord;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.RecordTypes;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.ResultRows;
import io.millrace.sql.TableUse;
import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import io.millrace.sql.edit.Origin;
import io.millrace.sql.edit.UnchangedFields;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query without windows. Each record gives the rows that it would give alone: only records with the same types share a statement, since
 * a fraction in one record would otherwise turn the 7 of its neighbour into 7.0.
 */
final class RecordEvaluator {
    private static final int STATEMENTS_MAX = 256;
    private static final int TYPED_FIELDS_MAX = 2_000;
    private static final Comparator<Row> LOG_ORDER =
            Comparator.comparingInt(Row::partition).thenComparingLong(Row::offset);

    /** The statement for one set of types. Its cells are those of {@link Row}. */
    private record Select(String sql, Map<String, Origin> origins) {}

    /** @param before the value of the input. Only the first row of a record has it, and only if there are origins */
    private record Row(
            int partition,
            long offset,
            @Nullable String key,
            @Nullable String headers,
            @Nullable String before,
            @Nullable String value,
            Map<String, Origin> origins) {
        static Row of(List<@Nullable String> cells, RecordPlan plan, Select select) {
            return new Row(
                    Integer.parseInt(String.valueOf(cells.get(0))),
                    Long.parseLong(String.valueOf(cells.get(1))),
                    cells.get(2),
                    cells.get(3),
                    plan.withoutPlaceholders(cells.get(4)),
                    plan.withoutPlaceholders(cells.get(5)),
                    select.origins());
        }

        Row restored(UnchangedFields unchanged) {
            return new Row(
                    partition,
                    offset,
                    unchanged.restore(key, origins.getOrDefault(RowEncoding.KEY, Origin.UNKNOWN)),
                    unchanged.restore(headers, origins.getOrDefault(RowEncoding.HEADERS, Origin.UNKNOWN)),
                    null,
                    unchanged.restore(value, origins.getOrDefault(RowEncoding.VALUE, Origin.UNKNOWN)),
                    origins);
        }
    }

    private final Evaluation evaluation;
    private final RecordPlan plan;
    private final TableUse table;
    private final TopicQuery query;
    private final Map<String, Select> statementsByTypes = new HashMap<>();
    private final Function<ConsumerRecord<byte[], byte[]>, @Nullable String> wholeValues;
    private final Map<String, Set<String>> fieldTypes = new LinkedHashMap<>();
    private final Map<String, ResultColumn> byteFields = new LinkedHashMap<>();
    private final FieldSpellings spellings;
    private final MaskedValues masked;

    /** The parts that the query copies through a star. */
    private final Set<String> unnamedParts;

    private boolean hasCheckedFields;
    private boolean keepsTombstones;

    RecordEvaluator(Evaluation evaluation, Query original) {
        this.evaluation = evaluation;
        this.plan = RecordPlan.of(evaluation.engine(), original);
        Query planned = plan.query().withDecimalsOnlyWhereNamed();
        this.table = planned.tables().getFirst();
        this.query = evaluation.prepare(planned);
        var edits = new FieldEdits(planned.tree());
        this.spellings = new FieldSpellings(planned.tree(), table.paths(), edits.masks());
        this.masked = new MaskedValues(edits);
        boolean hasStar = original.tree()
                .path("select_list")
                .valueStream()
                .filter(SyntaxNodes::isStar)
                .anyMatch(star -> !RecordPlan.PARTS.contains(
                        SyntaxNodes.lower(star.path("relation_name").asText())));
        this.unnamedParts = hasStar ? plan.copied() : Set.of();
        this.wholeValues = RecordTypes.wholeValues(evaluation.decoding());
        evaluation.check(() -> evaluate(RecordTypes.UNDECODABLE, List.of()));
    }

    OutputTopic.Rows rows() {
        return plan.copied().contains(RowEncoding.KEY) && plan.hasOneRowPerRecord()
                ? OutputTopic.Rows.WITH_SAME_KEYS
                : OutputTopic.Rows.OF_RECORDS;
    }

    /** In a compacted output, a row with a value would keep a deleted key alive. A query that asks for tombstones decides itself. */
    void keepTombstones(boolean isOutputCompacted) {
        keepsTombstones = isOutputCompacted && plan.copied().contains(RowEncoding.KEY) && !plan.testsForTombstone();
    }

    /** Sends nothing before all records are evaluated, because the transaction could time out meanwhile. */
    void run(List<ConsumerRecord<byte[], byte[]>> records, RowSink output, Consumer<DeadLetter> deadLetters) {
        runBySource(records, _ -> output, deadLetters);
    }

    RecordPlan plan() {
        return plan;
    }

    /** The SQL types that the selected fields have had so far, by name. */
    Map<String, Set<String>> fieldTypes() {
        return fieldTypes;
    }

    /** Leaves out a field that has also been text, because a function may take an absent field for a BLOB. */
    Collection<ResultColumn> byteFields() {
        return byteFields.values().stream()
                .filter(field ->
                        !fieldTypes.getOrDefault(field.name(), Set.of()).contains("VARCHAR"))
                .toList();
    }

    /** @param outputs gives the sink for the rows of a record */
    void runBySource(
            List<ConsumerRecord<byte[], byte[]>> records,
            Function<ConsumerRecord<byte[], byte[]>, RowSink> outputs,
            Consumer<DeadLetter> deadLetters) {
        List<Row> rows = new ArrayList<>();
        List<DeadLetter> failed = new ArrayList<>();
        var groups = RecordTypes.group(table, evaluation.decoding(), records);
        groups.forEach((type, alike) -> rows.addAll(evaluateOrBlame(type, alike, failed)));
        groups.remove(RecordTypes.UNDECODABLE);
        if (!hasCheckedFields
                && groups.values().stream().flatMap(List::stream).anyMatch(entry -> entry.value() != null)) {
            checkFields(records);
            hasCheckedFields = true;
        }
        rows.sort(LOG_ORDER);
        var sources = records.stream()
                .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .toList();
        int next = 0;
        for (ConsumerRecord<byte[], byte[]> source : sources) {
            UnchangedFields unchanged = null;
            while (next < rows.size()
                    && rows.get(next).partition() == source.partition()
                    && rows.get(next).offset() == source.offset()) {
                Row row = rows.get(next++);
                unchanged = unchanged == null ? unchangedFields(row, source) : unchanged;
                send(row.restored(unchanged), source, outputs.apply(source));
            }
        }
        Verify.verify(next == rows.size(), "A row has no record");
        failed.sort(Comparator.comparingLong(letter -> letter.source().offset()));
        failed.forEach(deadLetters);
    }

    /** A misspelled name would otherwise filter out all records, or leave a field unmasked, without notice. */
    private void checkFields(List<ConsumerRecord<byte[], byte[]>> records) {
        spellings.requireNoTypos(records.stream().map(wholeValues));
        Set<List<String>> named = Stream.concat(table.paths().stream(), plan.impliedFields().stream())
                .filter(path -> !path.getLast().startsWith(RecordPlan.PREFIX))
                .collect(Collectors.toSet());
        new RecordTypes(new TableUse(table.topic(), false, named), evaluation.decoding())
                .missingFields(records)
                .forEach(evaluation.notices()::missingField);
    }

    private void send(Row row, ConsumerRecord<byte[], byte[]> source, RowSink output) {
        boolean copiesValue = plan.copied().contains(RowEncoding.VALUE)
                || (source.value() == null
                        && (keepsTombstones || plan.editsValue() || RowEncoding.hasOnlyNulls(row.value())));
        output.send(
                source.partition(),
                source.timestamp(),
                plan.copied().contains(RowEncoding.KEY) ? source.key() : RowEncoding.bytes(row.key()),
                copiesValue ? source.value() : RowEncoding.bytes(row.value()),
                headers(row, source));
    }

    private UnchangedFields unchangedFields(Row first, ConsumerRecord<byte[], byte[]> source) {
        String before = first.before();
        String original = before == null ? null : wholeValues.apply(source);
        return before == null || original == null ? UnchangedFields.NONE : UnchangedFields.of(before, original);
    }

    /** A header with a schema id belongs to the bytes of its key or value, so it is copied exactly if they are. */
    private List<Header> headers(Row row, ConsumerRecord<byte[], byte[]> source) {
        List<Header> headers = new ArrayList<>(RowEncoding.headers(row.headers()));
        headers.removeIf(header -> !owner(header).equals(RowEncoding.HEADERS));
        for (Header header : source.headers()) {
            if (plan.copied().contains(owner(header))) {
                headers.add(header);
            }
        }
        return headers;
    }

    private static String owner(Header header) {
        for (RecordPart part : RecordPart.values()) {
            if (part.idHeader(List.of(header)) != null) {
                return part.label();
            }
        }
        return RowEncoding.HEADERS;
    }

    /** After a failure, halves the records until it finds those that cause it. A mistake of types holds for all of them. */
    private List<Row> evaluateOrBlame(
            String types, List<ConsumerRecord<byte[], byte[]>> records, List<DeadLetter> failed) {
        try {
            return evaluate(types, records);
        } catch (QueryException e) {
            boolean isKnown = records.size() == 1 || e.isMistake();
            if (isKnown && evaluation.makesDeadLetter(e)) {
                records.forEach(entry -> failed.add(new DeadLetter(entry, DeadLetter.Cause.of(e))));
                return new ArrayList<>();
            }
            if (isKnown) {
                throw Evaluation.failedAt(
                        "offset " + records.getFirst().offset() + " of partition "
                                + records.getFirst().partition(),
                        e);
            }
            List<Row> rows = evaluateOrBlame(types, records.subList(0, records.size() / 2), failed);
            rows.addAll(evaluateOrBlame(types, records.subList(records.size() / 2, records.size()), failed));
            return rows;
        }
    }

    private List<Row> evaluate(String types, List<ConsumerRecord<byte[], byte[]>> records) {
        try {
            return select(types, records);
        } catch (QueryException e) {
            if (String.valueOf(e.getMessage()).contains("must appear in the GROUP BY")) {
                throw BatchIndependence.refusal("An aggregate");
            }
            List<List<String>> missing = plan.impliedFields().stream()
                    .filter(path -> !table.paths().contains(path))
                    .toList();
            if (!e.isMistake() || missing.isEmpty()) {
                throw e;
            }
            table.paths().addAll(missing);
            try {
                return evaluate(
                        types, records.stream().map(DecodedRecord::original).toList());
            } finally {
                missing.forEach(table.paths()::remove);
            }
        }
    }

    private List<Row> select(String types, List<ConsumerRecord<byte[], byte[]>> records) {
        if (statementsByTypes.size() > STATEMENTS_MAX) {
            statementsByTypes.clear();
        }
        List<Row> rows = new ArrayList<>();
        boolean isUndecodable = types.equals(RecordTypes.UNDECODABLE);
        // The first record has the types of all, so the others are added after the inference.
        List<ConsumerRecord<byte[], byte[]>> visible =
                new ArrayList<>(isUndecodable ? records : List.of(DecodedRecord.original(records.getFirst())));
        query.forgetTypes();
        query.runOnPart(_ -> RecordSource.of(visible), () -> {
            visible.addAll(records.subList(visible.size(), records.size()));
            Select select = statementsByTypes.computeIfAbsent(query.types(), _ -> statement());
            rows.clear();
            evaluation.engine().rows(select.sql(), cells -> rows.add(Row.of(cells, plan, select)));
        });
        visible.clear(); // the query would keep these records on the heap beside those of the next batch
        if (masked.hasMasks() || plan.copied().contains(RowEncoding.HEADERS)) {
            checkRows(records, rows);
        }
        query.warnings(WarningKind.TYPE_NOTE).forEach(evaluation.notices()::once);
        evaluation.notices().skipped(query);
        return rows;
    }

    private void checkRows(List<ConsumerRecord<byte[], byte[]>> records, List<Row> rows) {
        var byPlace = Multimaps.index(rows, row -> Map.entry(row.partition(), row.offset()));
        for (ConsumerRecord<byte[], byte[]> source : records) {
            List<Row> own = byPlace.get(Map.entry(source.partition(), source.offset()));
            if (!own.isEmpty()) {
                requireHeaderNames(source);
                requireMasked(source, own);
            }
        }
    }

    private void requireHeaderNames(ConsumerRecord<byte[], byte[]> source) {
        if (plan.copied().contains(RowEncoding.HEADERS)
                && HeaderNames.copyProblem(source.headers().toArray()).isPresent()) {
            throw new QueryException(
                    QueryException.Kind.BAD_VALUE,
                    "The name of a header is not UTF-8, and a copy would change it. Do not select the headers",
                    null);
        }
    }

    private void requireMasked(ConsumerRecord<byte[], byte[]> source, List<Row> rows) {
        if (!masked.hasMasks()) {
            return;
        }
        List<JsonLeaf> fields = new ArrayList<>();
        for (Row row : rows) {
            fields.addAll(masked.passedOn(RowEncoding.KEY, row.key()));
            fields.addAll(masked.passedOn(RowEncoding.VALUE, row.value()));
        }
        masked.requireNoCopy(wholeValues.apply(source), fields, unnamedTexts(source));
    }

    /** Decodes leniently, so that the texts within an encoded key are found too. */
    private List<JsonLeaf> unnamedTexts(ConsumerRecord<byte[], byte[]> source) {
        List<JsonLeaf> texts = new ArrayList<>();
        if (unnamedParts.contains(RowEncoding.KEY) && source.key() != null) {
            texts.add(new JsonLeaf(List.of(RowEncoding.KEY), Utils.utf8(source.key()), JsonLeaf.Kind.COPIED));
            texts.addAll(copiedFields(RowEncoding.KEY, Utils.utf8(source.key())));
        }
        if (unnamedParts.contains(RowEncoding.VALUE)) {
            texts.addAll(copiedFields(RowEncoding.VALUE, wholeValues.apply(source)));
        }
        for (Header header : source.headers()) {
            if (unnamedParts.contains(RowEncoding.HEADERS) && header.value() != null) {
                texts.add(new JsonLeaf(
                        List.of(RowEncoding.HEADERS, header.key()), Utils.utf8(header.value()), JsonLeaf.Kind.COPIED));
            }
        }
        return texts;
    }

    private static List<JsonLeaf> copiedFields(String part, @Nullable String json) {
        return JsonLeaf.allOf(part, json).stream()
                .filter(field -> field.kind() != JsonLeaf.Kind.NAME)
                .map(field -> new JsonLeaf(field.path(), field.text(), JsonLeaf.Kind.COPIED))
                .toList();
    }

    private Select statement() {
        List<ResultColumn> fields = new ArrayList<>(
                ResultRows.of(evaluation.engine(), plan.query().relation()).columns());
        Map<String, Origin> origins = plan.origins(fields);
        List<String> cells = new ArrayList<>();
        for (String name : List.of("partition", "offset", RowEncoding.KEY, RowEncoding.HEADERS)) {
            cells.add(RowEncoding.take(fields, RecordPlan.PREFIX + name));
        }
        boolean isRestored = !origins.isEmpty()
                && fields.stream().anyMatch(field -> field.name().equals(RecordPlan.BEFORE) && field.isJson());
        cells.add(isRestored ? inFirstRow(RowEncoding.take(fields, RecordPlan.BEFORE)) : "NULL");
        String value = RecordPlan.PREFIX + RowEncoding.VALUE;
        fields.stream()
                .flatMap(field -> field.name().equals(value) ? field.fields().stream() : Stream.of(field))
                .filter(field -> field.type().contains("BLOB") && byteFields.size() < TYPED_FIELDS_MAX)
                .forEach(field -> byteFields.put(field.name(), field));
        if (fields.stream().anyMatch(field -> field.name().equals(value))) {
            cells.add(RowEncoding.take(fields, value));
        } else {
            fields.removeIf(field -> field.name().startsWith(RecordPlan.PREFIX));
            cells.add(ResultRows.jsonObject(fields));
            fields.stream()
                    .filter(field -> !field.isJson()
                            && (fieldTypes.size() < TYPED_FIELDS_MAX || fieldTypes.containsKey(field.name())))
                    .forEach(field -> fieldTypes
                            .computeIfAbsent(field.name(), _ -> new HashSet<>())
                            .add(field.type()));
        }
        return new Select(
                "SELECT " + String.join(", ", cells) + " FROM (FROM "
                        + plan.query().relation() + ')',
                origins);
    }

    /** A copy of a list in each of its rows would take memory by the square of its length. */
    private static String inFirstRow(String cell) {
        return "CASE WHEN lag(%1$s) OVER () IS DISTINCT FROM %1$s OR lag(%2$s) OVER () <> %2$s THEN %3$s END"
                .formatted(
                        SqlText.identifier(RecordPlan.PREFIX + "offset"),
                        SqlText.identifier(RecordPlan.PREFIX + "partition"),
                        cell);
    }
}
