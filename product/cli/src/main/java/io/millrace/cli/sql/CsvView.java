package io.millrace.cli.sql;

import io.millrace.cli.input.CsvSettings;
import io.millrace.cli.input.CsvTable;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.cli.input.UnpackedInput;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.TimeValues;
import io.millrace.metadata.config.TextInput;
import io.millrace.sql.CsvReference;
import io.millrace.sql.Engine;
import io.millrace.sql.QueryException;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fills the view that replaces CSV files in a query, with the reader of {@code produce}. One pass finds the types, and a second loads the rows. */
final class CsvView {
    private static final int ROW_CHARACTERS_MAX = 16 << 20;
    private static final String FILENAME = "filename";

    private final Engine engine;
    private final CsvReference reference;
    private final CsvOptions options;
    private final List<String> nullMarkers;
    private final Consumer<String> user;
    private List<String> loadedVersions = List.of();

    private interface RowAction {
        /** @param cells in the order of the view's columns. Cells without a value are null */
        void accept(String file, CsvTable table, @Nullable String[] cells);
    }

    CsvView(Engine engine, CsvReference reference, Consumer<String> user) {
        this.engine = engine;
        this.reference = reference;
        this.options = new CsvOptions(reference.options());
        this.nullMarkers = options.texts("nullstr");
        this.user = user;
    }

    /** Loads the files if they have changed since the last call. */
    void refresh() {
        // DuckDB expands patterns, and refuses the files that the query may not read.
        List<String> files = engine.texts("SELECT filename FROM read_blob("
                + reference.patterns().stream().map(SqlText::literal).collect(Collectors.joining(", ", "[", "]"))
                + ") WHERE size >= 0");
        if (files.isEmpty()) {
            throw QueryException.failed(
                    "No files found that match " + String.join(", ", reference.patterns()) + '.', null);
        }
        List<String> versions = files.stream().map(CsvView::version).toList();
        if (!versions.equals(loadedVersions)) {
            if (!new Load(files, reference::mayRead).run()) {
                new Load(files, _ -> true).run();
            }
            loadedVersions = versions;
        }
    }

    private static String version(String file) {
        try {
            var attributes = Files.readAttributes(Path.of(file), BasicFileAttributes.class);
            return file + ' ' + attributes.fileKey() + ' ' + attributes.size() + ' ' + attributes.lastModifiedTime();
        } catch (IOException e) {
            throw cannotRead(file, e);
        }
    }

    private static QueryException cannotRead(String file, IOException cause) {
        return QueryException.failed(
                "Cannot read " + file + ": " + SqlCommand.reason(cause).replaceFirst("\\. To send it.*", "") + '.',
                cause);
    }

    private final class Load {
        private final List<String> files;
        private final Predicate<String> isRead;
        private final TimeValues times = new InputNotation().times();
        private final Map<String, Integer> indexes = new LinkedHashMap<>();
        private final List<CsvColumn> columns = new ArrayList<>();
        private final Set<String> notes = new LinkedHashSet<>();
        private boolean hasCommaSeparator = true;

        /** @param isRead tests the name of a column. The others are NULL, which saves most of the time */
        Load(List<String> files, Predicate<String> isRead) {
            this.files = files;
            this.isRead = isRead;
        }

        /** Returns false if it needs the columns that it has left out, in order to understand the others. */
        boolean run() {
            read(options.settings(), (file, table, cells) -> {
                for (int i = 0; i < cells.length; i++) {
                    String cell = cells[i];
                    if (cell != null && !cell.isBlank()) {
                        columns.get(i).examine(cell.strip(), () -> "line " + table.line() + " of " + file);
                    }
                }
            });
            if (columns.isEmpty()) {
                throw QueryException.failed(files.getFirst() + " is empty. It needs at least a header.", null);
            }
            List<String> names = List.copyOf(indexes.keySet());
            if (!names.stream().allMatch(isRead) && columns.stream().anyMatch(CsvColumn::dependsOnOthers)) {
                return false;
            }
            options.requireTypesOf(names);
            Set<Character> marks = new HashSet<>();
            columns.forEach(column -> marks.addAll(column.shownMarks()));
            List<CsvColumn.Reading> readings = new ArrayList<>();
            List<String> selected = new ArrayList<>();
            for (int i = 0; i < names.size(); i++) {
                Optional<String> formatted = formatted(i);
                CsvColumn.Reading reading = formatted.isPresent()
                        ? new CsvColumn.Reading("DATE", String::strip, null)
                        : reading(names.get(i), i, marks);
                readings.add(reading);
                selected.add(
                        formatted.orElse("c" + i + "::" + reading.type()) + " AS " + SqlText.identifier(names.get(i)));
            }
            boolean hasFilename = options.isSet(FILENAME)
                    || (reference.names(FILENAME) && names.stream().noneMatch(FILENAME::equalsIgnoreCase));
            if (hasFilename) {
                selected.add("c" + names.size() + " AS " + FILENAME);
            }
            store(readings, hasFilename, selected);
            notes.forEach(user);
            return true;
        }

        private void store(List<CsvColumn.Reading> readings, boolean hasFilename, List<String> selected) {
            String cellTable = reference.view() + " as text";
            int width = readings.size();
            CsvSettings settings = options.settings();
            // The first pass would have refused a row of totals.
            CsvSettings checked = settings.totals() == CsvSettings.Totals.refuse
                    ? settings.withTotals(CsvSettings.Totals.keep)
                    : settings;
            engine.storeTexts(
                    cellTable,
                    selected.size(),
                    rows -> read(checked, (file, _, cells) -> {
                        if (cells.length > width) {
                            throw QueryException.failed(
                                    file + " has changed while it was read. Run the query again.", null);
                        }
                        List<@Nullable String> row = new ArrayList<>();
                        for (int i = 0; i < width; i++) {
                            String cell = cells[i];
                            CsvColumn.Reading reading = readings.get(i);
                            boolean isNull = cell == null
                                    || (cell.isBlank() && !reading.type().equals("VARCHAR"));
                            row.add(
                                    cell == null || isNull
                                            ? null
                                            : reading.plain().apply(cell));
                        }
                        if (hasFilename) {
                            row.add(file);
                        }
                        rows.accept(row);
                    }));
            engine.execute("CREATE OR REPLACE VIEW " + SqlText.identifier(reference.view()) + " AS SELECT "
                    + String.join(", ", selected) + " FROM " + SqlText.identifier(cellTable));
        }

        /** The expression for a column whose first cell has the user's format of dates or times. */
        private Optional<String> formatted(int index) {
            String first = SqlText.literal(columns.get(index).firstCell());
            for (String option : List.of("dateformat", "timestampformat")) {
                for (String format : options.texts(option)) {
                    String literal = SqlText.literal(format);
                    if (!engine.texts("SELECT 1 WHERE try_strptime(" + first + ", " + literal + ") IS NOT NULL")
                            .isEmpty()) {
                        return Optional.of("strptime(c" + index + ", " + literal + ')'
                                + (option.equals("dateformat") ? "::DATE" : ""));
                    }
                }
            }
            return Optional.empty();
        }

        /** An unclear column does no harm while the query only shows it, as it is written. */
        private CsvColumn.Reading reading(String name, int index, Set<Character> marks) {
            Optional<String> type = options.type(name, index);
            if (type.filter(text -> text.matches("(?i)VARCHAR|TEXT|STRING")).isPresent()) {
                return CsvColumn.Reading.TEXT;
            }
            CsvColumn.Reading found = columns.get(index).reading(options.decimalMark(), marks, hasCommaSeparator);
            if (found.doubt() != null && reference.mayUse(name)) {
                throw QueryException.failed(
                        "The column '" + name + "' is unclear: " + found.doubt() + " in read_csv("
                                + SqlText.literal(reference.patterns().getFirst()) + ", ...).",
                        null);
            }
            return found.doubt() != null
                    ? found
                    : new CsvColumn.Reading(type.orElse(found.type()), found.plain(), null);
        }

        private void read(CsvSettings settings, RowAction action) {
            for (String file : files) {
                try (var in = new TextInput(
                        new UnpackedInput(Files.newInputStream(Path.of(file)), UnpackedInput.Scrutiny.NONE))) {
                    read(file, new CsvTable(in, settings, null, ROW_CHARACTERS_MAX), action);
                } catch (IOException e) {
                    throw cannotRead(file, e);
                }
            }
        }

        private void read(String file, CsvTable table, RowAction action) throws IOException {
            try {
                List<String> header = table.header();
                hasCommaSeparator &= table.separator() == ',' && header.size() > 1;
                int[] targets = new int[header.size()];
                for (int i = 0; i < targets.length; i++) {
                    String name = header.get(i).isEmpty() ? "column" + i : header.get(i);
                    int index = indexOf(name);
                    targets[i] = isRead.test(name) ? index : -1;
                }
                for (List<String> row = table.next(); row != null; row = table.next()) {
                    @Nullable String[] cells = new String[columns.size()];
                    for (int i = 0; i < Math.min(targets.length, row.size()); i++) {
                        String cell = row.get(i);
                        if (targets[i] >= 0 && !cell.isEmpty() && !nullMarkers.contains(cell.strip())) {
                            cells[targets[i]] = cell;
                        }
                    }
                    action.accept(file, table, cells);
                }
                table.notes().forEach(note -> notes.add(file + ": " + note));
            } catch (RecordFormatException | DateTimeException e) {
                throw QueryException.failed(
                        "Line " + table.line() + " of " + file + " is invalid: "
                                + CsvOptions.translate(String.valueOf(e.getMessage()), file) + '.',
                        e);
            }
        }

        /** The columns of several files are matched by their names. */
        private int indexOf(String name) {
            return indexes.computeIfAbsent(name, _ -> {
                columns.add(new CsvColumn(name, times, reference.prefersDouble(name)));
                return columns.size() - 1;
            });
        }
    }
}
