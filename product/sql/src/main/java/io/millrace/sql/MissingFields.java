package io.millrace.sql;

import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses a query that reads a field which no record has. It is usually misspelled, and would be NULL in every row. */
public final class MissingFields {
    private static final long FIRST_RECORDS = (long) TopicScan.CHUNK_ROWS * TopicTable.GROWTH;

    /** The records of each partition that are searched outside the range of a query. */
    public static final int NEWEST_RECORDS = 50_000;

    private static final int FEW_RECORDS = 100;

    private final Query query;
    private final List<TopicTable> tables;
    private final Map<TopicTable, Set<String>> foundOutside = new HashMap<>();
    private @Nullable Function<TableUse, RecordSource> outside;

    MissingFields(Query query, List<TopicTable> tables) {
        this.query = query;
        this.tables = tables;
    }

    /**
     * Checks the fields of a query that has not read any record yet. A topic without records passes.
     *
     * @param newest gives so many of the newest records of each partition
     */
    public static void requireInNewest(TableUse use, RecordDecoding decoding, IntFunction<RecordSource> newest) {
        List<PartReader> readers = Stream.of(RecordPart.values())
                .filter(part -> use.uses(part.label()))
                .map(part -> new PartReader(part, decoding, use))
                .toList();
        Optional<String> missing = Optional.empty();
        for (int records : List.of(FEW_RECORDS, NEWEST_RECORDS)) {
            try (var scan = new TopicScan(newest.apply(records), readers, true)) {
                scan.inferUpTo(Long.MAX_VALUE);
            }
            missing = readers.stream()
                    .flatMap(reader -> reader.missingFields(FieldRoles.NONE).stream())
                    .findFirst();
            if (missing.isEmpty()) {
                return;
            }
        }
        throw refusal(use.topic(), missing.orElseThrow());
    }

    void alsoLookIn(Function<TableUse, RecordSource> sources) {
        outside = sources;
    }

    /** Reads on until a record has each field, because a query with LIMIT may have seen only the first ones. That can widen the types. */
    void require() {
        for (TopicTable table : tables) {
            long records = FIRST_RECORDS;
            while (!table.missingFields().isEmpty() && !table.isComplete() && !table.isChecked()) {
                table.infer(records);
                records *= TopicTable.GROWTH;
            }
        }
        boolean combinesTables = query.tree().findValue("setop_type") != null;
        for (TopicTable table : tables) {
            for (String path : missingEverywhere(table)) {
                if (!combinesTables
                        || tables.stream()
                                .noneMatch(other -> other.namesField(path)
                                        && !other.missingFields().contains(path))) {
                    throw refusal(table.topic(), path);
                }
            }
        }
    }

    /** A rare field, such as an error, is absent from many a short range. */
    private List<String> missingEverywhere(TopicTable table) {
        Set<String> found = foundOutside.computeIfAbsent(table, _ -> new HashSet<>());
        List<String> missing = new ArrayList<>(table.missingFields());
        if (outside != null && !found.containsAll(missing)) {
            found.addAll(missing);
            table.missingFieldsIn(outside).forEach(found::remove);
        }
        missing.removeAll(found);
        return missing;
    }

    private static QueryException refusal(String topic, String path) {
        String part = path.replaceFirst("[.\\[].*", "");
        String lookup = "$" + path.substring(part.length()).replace("[]", "[*]");
        return QueryException.invalid("No record that was read from topic '" + topic + "' has the field " + path
                + ". Names are case-sensitive, and DESCRIBE SELECT " + part + " FROM " + SqlText.identifier(topic)
                + " shows them. For a field that may be absent from all records, write (" + part + "->>"
                + SqlText.literal(lookup) + ").");
    }
}
