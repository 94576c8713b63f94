package io.millrace.sql;

import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Finds the types that a topic would have if a record were its only one. It remembers layouts, so use one for a limited number of records. */
public final class RecordTypes {
    /** Stands for the types of a record that cannot be decoded. */
    public static final String UNDECODABLE = "?";

    /** The type of a number with more characters depends on its digits. */
    private static final int SHORT_NUMBER_MAX = 15;

    private final TableUse use;
    private final RecordDecoding decoding;
    private final Map<String, String> byLayout = new HashMap<>();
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

    /** @throws UncheckedIOException if the schema registry fails */
    public String of(ConsumerRecord<byte[], byte[]> entry) {
        layout.setLength(0);
        try {
            for (PartReader reader : readers) {
                byte[] bytes = reader.part() == RecordPart.KEY ? entry.key() : entry.value();
                if ((bytes != null && bytes.length > 0 && bytes[0] == 0)
                        || reader.part().idHeader(entry.headers()) != null) {
                    return infer(entry); // a schema declares types that the layout does not show
                }
                appendLayout(String.valueOf(reader.read(entry)));
            }
        } catch (SchemaMismatchException | QueryException possiblyOfEarlierRecords) {
            readers = newReaders();
            byLayout.clear();
            return infer(entry);
        }
        return byLayout.computeIfAbsent(layout.toString(), _ -> infer(entry));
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

    private String infer(ConsumerRecord<byte[], byte[]> entry) {
        StringBuilder types = new StringBuilder();
        try {
            for (PartReader reader : newReaders()) {
                reader.read(entry);
                types.append(reader.type("NULL")).append(';');
            }
        } catch (SchemaMismatchException reportedByTheQuery) {
            return UNDECODABLE;
        }
        return types.toString();
    }

    /** Appends compact JSON without the content of its strings and the digits of its short numbers. */
    private void appendLayout(String json) {
        int next = 0;
        while (next < json.length()) {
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
