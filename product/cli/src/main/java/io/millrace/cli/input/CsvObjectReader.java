package io.millrace.cli.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Strings;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.SchemaJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads each row of CSV as a JSON object, whose fields are named by the header. Cells are strings, unless a schema has their types. */
public final class CsvObjectReader implements InputReader {
    private final CsvTable rows;
    private final CsvSettings settings;
    private final Map<String, FieldKind> kinds;
    private @Nullable Table table;
    private @Nullable String key;
    private List<String> lastRow = List.of();

    /**
     * What follows from the header.
     *
     * @param fields the name in the object for each column; empty for a column without a name
     * @param keyIndex -1 without a column for the key
     */
    private record Table(List<String> fields, int keyIndex, CsvCells cells) {}

    /** @param kinds the fields of the schema; empty without one */
    public CsvObjectReader(InputStream in, CsvSettings settings, Map<String, FieldKind> kinds, int maxRowBytes) {
        this.settings = settings;
        this.kinds = kinds;
        this.rows = new CsvTable(in, settings, kinds.isEmpty() ? null : this::isField, maxRowBytes);
    }

    @Override
    public InputPlace place() {
        return InputPlace.ofLine(rows.line());
    }

    @Override
    public Optional<String> note() {
        return Optional.of(String.join("\n", rows.notes())).filter(text -> !text.isEmpty());
    }

    private boolean isField(String cell) {
        return kinds.containsKey(match(cell, kinds.keySet())) || cell.equalsIgnoreCase(settings.keyColumn());
    }

    /** The cell of the last row in the column for the key. Null if it is empty, or there is no such column. */
    public byte @Nullable [] key() {
        return key == null ? null : key.getBytes(StandardCharsets.UTF_8);
    }

    /** The cell of the last row in the column for the time. It is empty for the null marker. */
    public String timeCell(String column) {
        List<String> fields = table == null ? List.of() : table.fields();
        int index = fields.indexOf(match(column, fields));
        if (index < 0) {
            throw new RecordFormatException("there is no column '" + column + "' for the time. The columns are "
                    + SchemaJson.excerpt(String.join(", ", fields), 300));
        }
        return content(lastRow, index);
    }

    /** Empty for the null marker, and for a cell that the row lacks. */
    private String content(List<String> row, int index) {
        return index < 0 || index >= row.size() || row.get(index).equals(settings.nullMarker()) ? "" : row.get(index);
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        if (table == null) {
            List<String> header = rows.header();
            if (header.isEmpty()) {
                return null;
            }
            table = table(header);
        }
        List<String> row = rows.next();
        if (row == null) {
            return null;
        }
        lastRow = row;
        key = Strings.emptyToNull(content(row, table.keyIndex()));
        return JsonItems.bytes(object(table, row), true);
    }

    private Table table(List<String> header) {
        List<String> fields =
                header.stream().map(name -> match(name, kinds.keySet())).toList();
        CsvTable.requireDistinct(fields);
        int keyIndex = -1;
        if (settings.keyColumn() != null) {
            keyIndex = fields.indexOf(match(settings.keyColumn(), fields));
            if (keyIndex < 0) {
                throw new RecordFormatException("there is no column '" + settings.keyColumn()
                        + "' for the key. The columns are " + SchemaJson.excerpt(String.join(", ", fields), 300)
                        + CsvTable.HEADER_ADVICE);
            }
        }
        return new Table(fields, keyIndex, new CsvCells(settings.decimalMark(), rows.separator()));
    }

    /** The only one of the names that differs just in case, spaces, hyphens and underscores; otherwise the name itself. */
    private static String match(String name, Collection<String> names) {
        if (name.isEmpty() || names.contains(name)) {
            return name;
        }
        String wanted = letters(name);
        List<String> similar =
                names.stream().filter(other -> letters(other).equals(wanted)).toList();
        // Protobuf has each field under two names.
        boolean isOneField = similar.size() == 2
                && similar.get(0).contains("_")
                && !similar.get(1).contains("_");
        return similar.size() == 1 || isOneField ? similar.getFirst() : name;
    }

    private static String letters(String name) {
        return name.replaceAll("[-_\\s]", "").toLowerCase(Locale.ROOT);
    }

    private ObjectNode object(Table table, List<String> row) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < table.fields().size(); i++) {
            String field = table.fields().get(i);
            boolean isMissing = i >= row.size();
            String cell = isMissing ? "" : row.get(i);
            FieldKind kind = kinds.get(field);
            if (field.isEmpty() && !cell.isBlank()) {
                throw new RecordFormatException("it has a cell in column " + (i + 1)
                        + ", which has no name. Name all columns, as in --skip-lines 1 --columns row,id,total");
            }
            boolean isOnlyKey = i == table.keyIndex() && kind == null && !kinds.isEmpty();
            if (field.isEmpty() || isOnlyKey) {
                continue;
            }
            JsonNode value;
            if (cell.equals(settings.nullMarker()) || (isMissing && kind == null)) {
                value = NullNode.getInstance();
            } else {
                value = kind == null ? TextNode.valueOf(cell) : table.cells().convert(field, cell, kind);
            }
            if (value != null) {
                object.set(field, value);
            }
        }
        return object;
    }
}
