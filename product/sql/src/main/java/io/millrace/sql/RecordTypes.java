package io.millrace.sql;

import com.google.common.collect.Lists;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Finds the types that a topic would have if a record were its only one. It remembers layouts, so use one for a limited number of records. */
public final class RecordTypes {
    /** Stands for the types of a record that cannot be decoded. */
    public static final String UNDECODABLE = "?";

    /** The type of a number with more characters depends on its digits. */
    private static final int SHORT_NUMBER_MAX = 15;

    /** The records that one thread takes at a time. */
    private static final int SHARE_RECORDS = 4_096;

    /** A row is kept if it has at most this many more characters than twice its record's bytes. JSON can be many times as large as Avro. */
    private static final int ROW_ALLOWANCE = 200;

    /** @param row null if the query has to decode the record itself, in order to report an error or a warning */
    private record Typed(String types, @Nullable TopicRow row) {}

    private final TableUse use;
    private final RecordDecoding decoding;
    private final Map<String, Typed> byLayout = new HashMap<>();
    private final StringBuilder layout = new StringBuilder();
    private List<PartReader> readers;

    public RecordTypes(TableUse use, RecordDecoding decoding) {
        this.use = use;
        this.decoding = decoding;
        this.readers = newReaders();
    }

    private List<PartReader> newReaders() {
        return Stream.of(RecordPart.values())
                .filter(part -> use.uses(part.label()))
                .map(part -> new PartReader(part, decoding, use))
                .toList();
    }

    /**
     * Groups records by their types, on all cores. Each group keeps the order of its records, and most become {@link DecodedRecord}s.
     *
     * @throws UncheckedIOException if the schema registry fails
     */
    public static Map<String, List<ConsumerRecord<byte[], byte[]>>> group(
            TableUse use, RecordDecoding decoding, List<ConsumerRecord<byte[], byte[]>> records) {
        Map<String, List<ConsumerRecord<byte[], byte[]>>> groups = new HashMap<>();
        Lists.partition(records, SHARE_RECORDS).parallelStream()
                .map(share -> new RecordTypes(use, decoding).group(share))
                .forEachOrdered(share -> share.forEach((types, alike) ->
                        groups.computeIfAbsent(types, _ -> new ArrayList<>()).addAll(alike)));
        return groups;
    }

    private Map<String, List<ConsumerRecord<byte[], byte[]>>> group(List<ConsumerRecord<byte[], byte[]>> records) {
        Map<String, List<ConsumerRecord<byte[], byte[]>>> groups = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            Typed typed = of(entry);
            TopicRow row = typed.row();
            groups.computeIfAbsent(typed.types(), _ -> new ArrayList<>())
                    .add(row != null && isSmall(row) ? new DecodedRecord(entry, row) : entry);
        }
        return groups;
    }

    private static boolean isSmall(TopicRow row) {
        long bytes = (long) row.record().serializedKeySize() + row.record().serializedValueSize();
        return String.valueOf(row.key()).length() + String.valueOf(row.value()).length() <= 2 * bytes + ROW_ALLOWANCE;
    }

    private Typed of(ConsumerRecord<byte[], byte[]> entry) {
        if (hasSchema(entry)) {
            return infer(entry); // a schema declares types that the layout does not show
        }
        int widenings = widenings();
        TopicRow row;
        try {
            row = read(readers, entry);
        } catch (SchemaMismatchException | QueryException possiblyOfEarlierRecords) {
            readers = newReaders();
            byLayout.clear();
            return infer(entry);
        }
        if (widenings() != widenings) {
            return infer(entry); // the layout does not show every cause of a warning
        }
        layout.setLength(0);
        appendLayout(row.key());
        appendLayout(row.value());
        Typed first = byLayout.computeIfAbsent(layout.toString(), _ -> {
            Typed alone = infer(entry);
            // The rows differ if a name of an earlier record has turned ID into ID_1.
            return row.equals(alone.row()) ? alone : new Typed(alone.types(), null);
        });
        return first.row() == null ? first : new Typed(first.types(), row);
    }

    private boolean hasSchema(ConsumerRecord<byte[], byte[]> entry) {
        for (PartReader reader : readers) {
            byte[] bytes = reader.part() == RecordPart.KEY ? entry.key() : entry.value();
            if ((bytes != null && bytes.length > 0 && bytes[0] == 0)
                    || reader.part().idHeader(entry.headers()) != null) {
                return true;
            }
        }
        return false;
    }

    private int widenings() {
        int sum = 0;
        for (PartReader reader : readers) {
            sum += reader.widenings();
        }
        return sum;
    }

    private static TopicRow read(List<PartReader> readers, ConsumerRecord<byte[], byte[]> entry)
            throws SchemaMismatchException {
        String key = null;
        String value = null;
        for (PartReader reader : readers) {
            if (reader.part() == RecordPart.KEY) {
                key = reader.read(entry);
            } else {
                value = reader.read(entry);
            }
        }
        return new TopicRow(entry, key, value, false);
    }

    /** Returns a function that gives the whole value of a record as JSON, with its own names and digits. It gives null for an undecodable value. */
    public static Function<ConsumerRecord<byte[], byte[]>, @Nullable String> wholeValues(RecordDecoding decoding) {
        var whole = new TableUse("", false, Set.of());
        return entry -> {
            try {
                // A reader of several records would give each the defaults of the schemas of the others.
                return new PartReader(RecordPart.VALUE, decoding, whole).read(entry);
            } catch (SchemaMismatchException inFieldThatTheQueryDoesNotUse) {
                return null;
            }
        };
    }

    /** Returns a warning for each used field that none of these records has. */
    public List<String> missingFields(List<ConsumerRecord<byte[], byte[]>> records) {
        List<String> warnings = new ArrayList<>();
        for (PartReader reader : newReaders()) {
            for (ConsumerRecord<byte[], byte[]> entry : records) {
                if (!addFields(reader, entry)) {
                    break;
                }
            }
            reader.warnings(WarningKind.MISSING_FIELD, warnings::add);
        }
        return warnings;
    }

    /** Returns false if the reader can take no more fields. */
    private static boolean addFields(PartReader reader, ConsumerRecord<byte[], byte[]> entry) {
        try {
            reader.read(entry);
            return true;
        } catch (SchemaMismatchException reportedByTheQuery) {
            return true;
        } catch (QueryException tooManyFields) {
            return false;
        }
    }

    private Typed infer(ConsumerRecord<byte[], byte[]> entry) {
        List<PartReader> fresh = newReaders();
        try {
            TopicRow row = read(fresh, entry);
            StringBuilder types = new StringBuilder();
            List<String> warnings = new ArrayList<>();
            for (PartReader reader : fresh) {
                types.append(reader.type(Shape.Typing.of("NULL", use.prefersDecimal())))
                        .append(';');
                reader.warnings(WarningKind.TYPE_NOTE, warnings::add);
            }
            return new Typed(types.toString(), warnings.isEmpty() ? row : null);
        } catch (SchemaMismatchException reportedByTheQuery) {
            return new Typed(UNDECODABLE, null);
        }
    }

    /** Appends compact JSON without the content of its strings and the digits of its short numbers. */
    private void appendLayout(@Nullable String json) {
        int next = 0;
        while (json != null && next < json.length()) {
            int start = next++;
            char first = json.charAt(start);
            if (first == '"') {
                while (json.charAt(next) != '"') {
                    next += json.charAt(next) == '\\' ? 2 : 1;
                }
                next++;
                layout.append(json, start, json.startsWith(":", next) ? next : start + 1);
            } else if (Character.isDigit(first)) {
                next = appendNumber(json, start);
            } else {
                layout.append(first);
            }
        }
        layout.append(';');
    }

    /** Returns the end of the number. */
    private int appendNumber(String json, int start) {
        int end = start;
        while (end < json.length() && ",]}".indexOf(json.charAt(end)) < 0) {
            end++;
        }
        boolean masks = end - start <= SHORT_NUMBER_MAX;
        for (int i = start; i < end; i++) {
            char next = json.charAt(i);
            masks &= !Character.isLetter(next);
            layout.append(masks && next != '.' ? '0' : next);
        }
        return end;
    }
}
