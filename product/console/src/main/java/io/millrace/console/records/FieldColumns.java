package io.millrace.console.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.ByteText;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.DecodedJson;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the fields that a user has chosen as columns, and collects the paths of other fields to choose from. The page cannot do that,
 * because it gets only the start of each value. A path is written as in SQL: {@code value.resource."service.name"}.
 */
final class FieldColumns {
    private static final int COLUMNS_MAX = 20;
    private static final int PATH_LENGTH_MAX = 200;
    private static final int CELL_LENGTH_MAX = 500;
    private static final int JSON_LENGTH_MAX = 4 << 20;
    private static final int SUGGESTIONS_MAX = 200;
    private static final int SAMPLED_RECORDS = 20;
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_]\\w*");
    private static final Pattern LIST_ITEM = Pattern.compile("(?:\"[^\"]*+\"|[^,\\s])++");
    private static final Pattern NAME = Pattern.compile("(?:\"[^\"]*+\")++|[^.\"\\[]++");
    private static final Pattern PATH = Pattern.compile("(key|value|headers)(\\.(" + NAME + "))++");

    private final RecordDecoding decoding;
    private final List<String> chosen;
    private final Set<String> suggestions = new LinkedHashSet<>();
    private int samplesLeft;

    /**
     * @param paths separated by commas
     * @throws IllegalArgumentException if a path is invalid
     */
    FieldColumns(String paths, boolean suggest, RecordDecoding decoding) {
        this.decoding = decoding;
        this.samplesLeft = suggest ? SAMPLED_RECORDS : 0;
        this.chosen = LIST_ITEM
                .matcher(paths)
                .results()
                .map(item -> normalized(item.group()))
                .distinct()
                .toList();
        if (chosen.size() > COLUMNS_MAX) {
            throw new IllegalArgumentException("Choose at most " + COLUMNS_MAX + " columns, not " + chosen.size());
        }
    }

    private static String normalized(String path) {
        if (path.length() > PATH_LENGTH_MAX || !PATH.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "Invalid column " + path
                            + ". Name a field of key, value or headers, such as value.level or value.\"service.name\". Lists are shown whole");
        }
        return NAME.matcher(path)
                .results()
                .map(MatchResult::group)
                .map(name -> name.startsWith("\"")
                        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                        : name)
                .reduce(FieldColumns::child)
                .orElseThrow();
    }

    private static String child(String path, String name) {
        return path + '.' + (PLAIN_NAME.matcher(name).matches() ? name : '"' + name.replace("\"", "\"\"") + '"');
    }

    List<String> chosen() {
        return chosen;
    }

    List<String> suggestions() {
        return List.copyOf(suggestions);
    }

    boolean readsRecords() {
        return samplesLeft > 0 || !chosen.isEmpty();
    }

    /** Returns the text of each chosen column, which is empty if the record lacks the field. */
    List<String> cells(Record entry) {
        if (!readsRecords()) {
            return List.of();
        }
        String[] cells = new String[chosen.size()];
        Arrays.fill(cells, "");
        List<Header> headers = Arrays.asList(entry.headers());
        read(RecordPart.VALUE, entry.value(), headers, cells);
        read(RecordPart.KEY, entry.key(), headers, cells);
        for (Header header : headers) {
            found(child("headers", header.key()), () -> ByteText.of(header.value()), cells);
        }
        samplesLeft--;
        return List.of(cells);
    }

    private void read(RecordPart part, @Nullable ByteBuffer bytes, List<Header> headers, String[] cells) {
        if (bytes == null) {
            return;
        }
        DecodedBytes decoded = decoding.preview(part, bytes, headers, 0);
        DecodedJson json = decoded.content() instanceof Map ? DecodedJson.of(decoded, bytes, JSON_LENGTH_MAX) : null;
        if (json == null || json.cut()) {
            return;
        }
        try (JsonParser parser = JsonObject.writer().getFactory().createParser(json.text())) {
            parser.nextToken();
            readFields(parser, json.text(), part.label(), cells);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the fields of a record", e);
        }
    }

    /** Cells are copied from the text, so that numbers keep all their digits. */
    private void readFields(JsonParser parser, String json, String parent, String[] cells) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String path = child(parent, parser.currentName());
            JsonToken token = parser.nextToken();
            int start = (int) parser.currentTokenLocation().getCharOffset();
            String scalar = parser.getText();
            if (token == JsonToken.START_OBJECT && path.length() < PATH_LENGTH_MAX) {
                readFields(parser, json, path, cells);
            } else {
                parser.skipChildren();
            }
            int end = (int) parser.currentLocation().getCharOffset();
            found(path, () -> token.isScalarValue() ? scalar : json.substring(start, end), cells);
        }
    }

    private void found(String path, Supplier<String> content, String[] cells) {
        if (suggestions.size() < SUGGESTIONS_MAX && path.length() <= PATH_LENGTH_MAX) {
            suggestions.add(path);
        }
        int column = chosen.indexOf(path);
        if (column >= 0) {
            String text = content.get();
            cells[column] = text.length() > CELL_LENGTH_MAX ? text.substring(0, CELL_LENGTH_MAX) + '…' : text;
        }
    }
}
