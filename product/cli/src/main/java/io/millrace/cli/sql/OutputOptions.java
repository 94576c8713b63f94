package io.millrace.cli.sql;

import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.sql.ResultColumn;
import io.millrace.sql.ResultRows;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the format of a result, and writes it. */
final class OutputOptions {
    /** A longer table is printed in parts, each with its own headings. */
    private static final int TABLE_CHARACTERS_MAX = 1 << 20;

    enum Format {
        TABLE,
        JSON,
        CSV,
        PARQUET
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write to this .parquet, .csv or .jsonl file. Only a complete result replaces it.")
    @Nullable
    Path file;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "table, json, csv or parquet. Default: table, or by the name of the file.")
    @Nullable
    Format format;

    @Option(names = "--json", description = "Same as --format json: print each row as an object.")
    boolean json;

    @Option(
            names = "--allow-formulas",
            description = "In CSV: put no apostrophe before text that starts with =, +, - or @.")
    boolean allowFormulas;

    void validate() {
        if (json && format != null && format != Format.JSON) {
            throw CliException.usage("Use either --json or --format.");
        }
        if (format() == Format.PARQUET && file == null) {
            throw CliException.usage("Parquet needs a file. Name it with --output.");
        }
        if (file != null && Files.exists(file) && !Files.isRegularFile(file)) {
            throw CliException.usage(
                    "--output must be a regular file, but it is " + file + ". Without it, the result goes to stdout.");
        }
    }

    Format format() {
        if (json || format != null || file == null) {
            return json ? Format.JSON : Objects.requireNonNullElse(format, Format.TABLE);
        }
        String name = file.toString().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "parquet" -> Format.PARQUET;
            case "csv" -> Format.CSV;
            case "json", "jsonl", "ndjson" -> Format.JSON;
            default ->
                throw CliException.usage("The name " + file
                        + " shows no format. End it with .parquet, .csv or .jsonl, or add --format.");
        };
    }

    /** Replaces the contents of the file. */
    void write(ResultRows rows, Path target) {
        if (format() == Format.PARQUET) {
            rows.parquet(target);
            return;
        }
        try (Writer writer = Files.newBufferedWriter(target)) {
            print(rows, text -> {
                try {
                    writer.write(text);
                } catch (IOException e) {
                    throw cannotWrite(e);
                }
            });
        } catch (IOException e) {
            throw cannotWrite(e);
        }
    }

    CliException cannotWrite(IOException cause) {
        return CliException.failed("Cannot write " + file + ": " + SqlCommand.reason(cause) + '.', cause);
    }

    void print(ResultRows rows, Consumer<String> out) {
        switch (format()) {
            case JSON -> rows.json(line -> out.accept(line + '\n'));
            case CSV -> rows.csv(allowFormulas, line -> out.accept(line + '\n'));
            default -> new TableParts(rows, out).print();
        }
    }

    private static final class TableParts {
        private final ResultRows rows;
        private final Consumer<String> out;
        private final String[] headings;
        private Table table;
        private long height;
        private long width;

        TableParts(ResultRows rows, Consumer<String> out) {
            this.rows = rows;
            this.out = out;
            headings = rows.columns().stream()
                    .map(column -> Table.printable(column.name()))
                    .toArray(String[]::new);
            table = new Table(headings);
        }

        void print() {
            rows.select(rows.columns().stream().map(ResultColumn::asText).toList(), this::add);
            out.accept(table.text());
        }

        private void add(List<@Nullable String> row) {
            int length = row.stream()
                    .mapToInt(cell -> String.valueOf(cell).length() + 2)
                    .sum();
            width = Math.max(width, length);
            if (height * width > TABLE_CHARACTERS_MAX) {
                out.accept(table.text() + '\n');
                table = new Table(headings);
                height = 0;
                width = length;
            }
            table.row(row.toArray());
            height++;
        }
    }
}
