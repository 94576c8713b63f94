package io.millrace.cli.registry;

import io.millrace.cli.command.CliException;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaCache;
import java.io.PrintWriter;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code consume} and {@code replay} that decode keys and values. */
public final class DecodeOptions {
    @Option(
            names = {"-d", "--decode"},
            description = "Decode keys and values by their schemas.")
    boolean decode;

    @Option(
            names = "--key-decoder",
            paramLabel = "DECODER",
            description = "Decode keys as auto (by schema), text, json, int32, int64, uuid or hex.")
    @Nullable
    Decoding key;

    @Option(names = "--value-decoder", paramLabel = "DECODER", description = "The same for values.")
    @Nullable
    Decoding value;

    public CommandDecoding decoding(RegistryConnection registry, Map<RecordPart, LocalSchema> files, PrintWriter err) {
        Set<RecordPart> requested = EnumSet.noneOf(RecordPart.class);
        requested.addAll(files.keySet());
        if (decode || key != null) {
            requested.add(RecordPart.KEY);
        }
        if (decode || value != null) {
            requested.add(RecordPart.VALUE);
        }
        return new CommandDecoding(
                new RecordDecoding(
                        new SchemaCache(registry.client()),
                        decoder(key, files.get(RecordPart.KEY)),
                        decoder(value, files.get(RecordPart.VALUE))),
                files,
                requested,
                err);
    }

    /** A filter gets what a file has decoded as JSON, see {@link CommandDecoding#fieldsToFilter}. */
    private static Decoding decoder(@Nullable Decoding chosen, @Nullable LocalSchema file) {
        if (file != null && chosen != null) {
            throw CliException.usage(
                    "Use either the decoder " + chosen.label() + " or the schema in " + file.file() + '.');
        }
        return file == null ? Objects.requireNonNullElse(chosen, Decoding.AUTO) : Decoding.JSON;
    }
}
