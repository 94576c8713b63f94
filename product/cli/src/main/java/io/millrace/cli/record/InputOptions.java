package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.input.CsvObjectReader;
import io.millrace.cli.input.CsvSettings;
import io.millrace.cli.input.InputReader;
import io.millrace.cli.input.JsonArrayReader;
import io.millrace.cli.input.JsonItems;
import io.millrace.cli.input.LineReader;
import io.millrace.cli.input.LinesOrArrayReader;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.cli.input.UnpackedInput;
import io.millrace.cli.input.UnpackedInput.Scrutiny;
import io.millrace.cli.input.WholeInputReader;
import io.millrace.cli.registry.RecordEncoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InputNotation;
import io.millrace.metadata.config.TextInput;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} that say how its input becomes records. */
final class InputOptions {
    enum Format {
        text,
        json,
        array,
        csv,
        raw
    }

    enum DecimalMark {
        point,
        comma
    }

    /** The items of the input, and the parser for them. */
    record Source(InputReader reader, RecordParser parser) {}

    @Option(names = "--format", paramLabel = "FORMAT", description = "text, json, array, csv or raw. Default: text.")
    @Nullable
    Format format;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "In text: each line is a key, this separator, and a value.")
    @Nullable
    String keySeparator;

    @Option(
            names = {"--key-field", "--key-column"},
            paramLabel = "NAME",
            description = "Take the key from this column of CSV, or from this field of a JSON value.")
    @Nullable
    String keyField;

    @Option(
            names = {"--time-field", "--time-column"},
            paramLabel = "NAME",
            description = "Take the timestamp from this column of CSV, or from this field of a JSON value.")
    @Nullable
    String timeField;

    @Option(
            names = "--null-marker",
            paramLabel = "TEXT",
            description =
                    "In text: send values that are equal to this as null (tombstones). In CSV: such cells are null.")
    @Nullable
    String nullMarker;

    @Option(
            names = "--totals",
            paramLabel = "ACTION",
            description = "In CSV: skip or keep the rows that look like totals. Default: refuse them.")
    CsvSettings.Totals totals = CsvSettings.Totals.refuse;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "In CSV: the character between cells, or tab. Default: as in the header.")
    @Nullable
    String separator;

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "In CSV: the names of the columns, if there is no header.")
    List<String> columns = List.of();

    @Option(
            names = "--skip-lines",
            paramLabel = "N",
            description = "In CSV: the number of lines above the header, if that is not clear.")
    int skippedLines;

    @Option(names = "--encoding", paramLabel = "NAME", description = "In CSV: such as windows-1252. Default: UTF-8.")
    @Nullable
    String encoding;

    @Option(
            names = "--decimal-mark",
            paramLabel = "MARK",
            description = "In CSV with --schema: point or comma, for numbers like 1,234.")
    @Nullable
    DecimalMark decimalMark;

    Format format() {
        return Objects.requireNonNullElse(format, Format.text);
    }

    boolean hasKeys() {
        return format() == Format.json || keySeparator != null || keyField != null;
    }

    void check() {
        require(
                format() != Format.json || (keySeparator == null && nullMarker == null),
                "--key-separator and --null-marker cannot be combined with --format json.");
        require(
                format() != Format.json || keyField == null,
                "With --format json, each object has its own key. If the objects are the values, use --key-field with"
                        + " --format array, or with --format text for one object per line.");
        require(
                keySeparator == null || (format() == Format.text && keyField == null),
                "--key-separator needs --format text, and cannot be combined with --key-field.");
        require(keySeparator == null || !keySeparator.isEmpty(), "--key-separator must have at least one character.");
        require(
                format() != Format.json || timeField == null,
                "With --format json, each object has its own timestamp. If the objects are the values, use --time-field"
                        + " with --format array, or with --format text for one object per line.");
        require(format() == Format.csv || totals == CsvSettings.Totals.refuse, "--totals needs --format csv.");
        require(timeField == null || !timeField.isEmpty(), "--time-field must have at least one character.");
        require(keyField == null || !keyField.isEmpty(), "--key-field must have at least one character.");
        require(
                nullMarker == null || format() == Format.csv || (format() == Format.text && keyField == null),
                "--null-marker needs --format csv, or --format text without --key-field.");
        require(
                format() == Format.csv
                        || (separator == null
                                && columns.isEmpty()
                                && skippedLines == 0
                                && encoding == null
                                && decimalMark == null),
                "--separator, --columns, --skip-lines, --encoding and --decimal-mark need --format csv.");
        require(skippedLines >= 0, "--skip-lines must be 0 or more, not " + skippedLines + ".");
    }

    /** A note for a file that was probably not meant to be sent line by line. */
    Optional<String> note(@Nullable Path file) {
        String name = file == null || format != null
                ? ""
                : file.toString().toLowerCase(Locale.ROOT).replaceFirst("\\.(gz|zst)$", "");
        if (name.endsWith(".csv") || name.endsWith(".tsv")) {
            return Optional.of("Sending each line as it is. To send each row as a JSON object, add --format csv.");
        }
        return name.endsWith(".json") && keyField == null && timeField == null
                ? Optional.of("Sending each line as it is. To send the elements of a JSON array, add --format array.")
                : Optional.empty();
    }

    /** Reads nothing yet. Lines from a pipe may have any bytes, and so may those of a user who has asked for text. */
    InputStream unpacked(ProduceInput input) {
        if (format == null) {
            return new UnpackedInput(input, input.isFile() ? Scrutiny.ALL : Scrutiny.IF_COMPRESSED);
        }
        return format == Format.raw ? input : new UnpackedInput(input, Scrutiny.NONE);
    }

    /** Reads nothing yet. */
    Source open(InputStream bytes, RecordDefaults defaults, RecordEncoding schemas, int maxRecordBytes) {
        SchemaEncoder value = schemas.value();
        Map<String, FieldKind> kinds = value == null ? Map.of() : value.schema().fieldKinds(value.messageIndexes());
        boolean expectsObjects = !kinds.isEmpty() || keyField != null || timeField != null;
        boolean isPlainText =
                format() == Format.text && (keySeparator != null || nullMarker != null || !expectsObjects);
        if (format() != Format.json && value == null && schemas.key() == null) {
            checkWithoutSchema(schemas.notation().options());
        }
        InputStream in = new TextInput(bytes);
        Source plain = switch (format()) {
            case text ->
                new Source(
                        isPlainText ? new LineReader(in, maxRecordBytes) : new LinesOrArrayReader(in, maxRecordBytes),
                        textParser(defaults));
            case json ->
                new Source(new LinesOrArrayReader(in, maxRecordBytes), new JsonRecordParser(defaults, schemas));
            case array ->
                new Source(
                        new JsonArrayReader(in, maxRecordBytes, value != null),
                        element -> defaults.toRecord(
                                keyField == null ? null : present(JsonItems.field(element, keyField), defaults),
                                JsonItems.value(element, schemas.encodes(RecordPart.VALUE))));
            case raw -> new Source(new WholeInputReader(bytes, maxRecordBytes), textParser(defaults));
            case csv -> {
                var rows = new CsvObjectReader(in, csvSettings(), kinds, maxRecordBytes);
                yield new Source(
                        rows, row -> defaults.toRecord(keyField == null ? null : present(rows.key(), defaults), row));
            }
        };
        // A line of --format json can name its own message, so its parser encodes it.
        return format() == Format.json
                ? plain
                : new Source(plain.reader(), new EncodingParser(timed(plain, schemas.notation()), schemas));
    }

    private void checkWithoutSchema(InputNotation.Options given) {
        require(
                given.jsonEncoding() == null && !given.ignoresUnknownFields(),
                "--json-encoding and --ignore-unknown-fields need --schema.");
        require(
                timeField != null || given.equals(InputNotation.Options.NONE),
                "--date-order, --time-unit and --time-zone need --schema or --time-field.");
    }

    private RecordParser timed(Source source, InputNotation notation) {
        String name = timeField;
        if (name == null) {
            return source.parser();
        }
        Function<byte[], String> text = source.reader() instanceof CsvObjectReader rows
                ? _ -> rows.timeCell(name)
                : json -> JsonItems.timeField(json, name);
        return new TimeFieldParser(source.parser(), name, text, notation.times());
    }

    /** A record without its key would go to any partition. */
    private static byte[] present(byte @Nullable [] key, RecordDefaults defaults) {
        byte[] chosen = defaults.keyOr(key);
        if (chosen == null) {
            throw new RecordFormatException("its key is empty. Fill it in, or name a key for such records with --key");
        }
        return chosen;
    }

    private RecordParser textParser(RecordDefaults defaults) {
        return keyField == null
                ? new TextParser(defaults, keySeparator, nullMarker)
                : new KeyFieldParser(defaults, keyField);
    }

    /** Parses lines of JSON, and sends them as they are. */
    private record KeyFieldParser(RecordDefaults defaults, String keyField) implements RecordParser {
        @Override
        public ProducerRecord<byte[], byte[]> parse(byte[] line) {
            return defaults.toRecord(present(JsonItems.field(line, keyField), defaults), line);
        }

        @Override
        public boolean isSkipped(byte[] line) {
            return RecordParser.isBlank(line);
        }
    }

    private CsvSettings csvSettings() {
        Character mark = null;
        if (decimalMark != null) {
            mark = decimalMark == DecimalMark.comma ? ',' : '.';
        }
        return new CsvSettings(
                separatorCharacter(), charset(), skippedLines, columns, mark, nullMarker, keyField, totals);
    }

    private @Nullable Character separatorCharacter() {
        if (separator == null) {
            return null;
        }
        String text = separator.equals("tab") || separator.equals("\\t") ? "\t" : separator;
        require(
                text.length() == 1 && !"\"\r\n".contains(text),
                "--separator must be one character other than a quote, or tab. It is '" + separator + "'.");
        return text.charAt(0);
    }

    private Charset charset() {
        try {
            return encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--encoding: '" + encoding + "' is unknown. Use a name like windows-1252.", e);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CliException.usage(message);
        }
    }
}
