package io.millrace.formats.schema;

import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** The notation of one input: the options of {@code produce}, and what earlier records have shown. For one thread. */
public final class InputNotation {
    public enum DateOrder {
        dmy,
        mdy
    }

    /** The unit of numbers that stand for times. Spreadsheets count days from 1900; the others count from 1970. */
    public enum Unit {
        seconds,
        millis,
        micros,
        nanos,
        days,
        spreadsheet
    }

    /** Avro's own JSON names the branch of each union, and has a character for each byte of bytes and decimals. */
    public enum JsonEncoding {
        plain,
        avro
    }

    /** The user's choices. Null leaves a choice to the input. */
    public record Options(
            @Nullable DateOrder dateOrder,
            @Nullable Unit unit,
            @Nullable ZoneId zone,
            @Nullable JsonEncoding jsonEncoding,
            boolean ignoresUnknownFields) {
        public static final Options NONE = new Options(null, null, null, null, false);
    }

    private final Options options;
    private final boolean offersOptions;
    private final TimeValues times;
    private @Nullable JsonEncoding jsonEncoding;
    private boolean hasDecimalsAsBytes;

    /** For a user who has no options, as in the console. */
    public InputNotation() {
        this(Options.NONE, false);
    }

    public InputNotation(Options options) {
        this(options, true);
    }

    private InputNotation(Options options, boolean offersOptions) {
        this.options = options;
        this.offersOptions = offersOptions;
        this.jsonEncoding = options.jsonEncoding();
        this.hasDecimalsAsBytes = jsonEncoding == JsonEncoding.avro;
        this.times = new TimeValues(options, offersOptions);
    }

    public Options options() {
        return options;
    }

    public TimeValues times() {
        return times;
    }

    /** Null until an option or a record has shown it. */
    public @Nullable JsonEncoding jsonEncoding() {
        return jsonEncoding;
    }

    /** The first record that depends on an encoding decides it. */
    public void observe(JsonEncoding shown) {
        if (jsonEncoding == null) {
            jsonEncoding = shown;
        }
    }

    /** True once an option or a record has left no doubt that the text of decimals stands for bytes. */
    public boolean hasDecimalsAsBytes() {
        return hasDecimalsAsBytes;
    }

    public void observeDecimalAsBytes() {
        hasDecimalsAsBytes = true;
    }

    /** A further sentence about an option for a message, or nothing if the user has no options. */
    public String advice(String sentence) {
        return offersOptions ? ". " + sentence : "";
    }
}
