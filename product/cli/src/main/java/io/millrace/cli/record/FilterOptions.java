package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.formats.LiteralFilter;
import io.millrace.formats.RecordFilter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code consume} that select records by what they contain. All of them have to match. */
final class FilterOptions {
    @Option(names = "--key", paramLabel = "KEY", description = "Only records with this key.")
    @Nullable
    String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Only records with this header. May be repeated.")
    List<String> headers = List.of();

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description = "Only records whose value contains this text, also after decoding.")
    @Nullable
    String text;

    @Option(
            names = "--where",
            paramLabel = "CEL",
            description = "Only records for which this expression is true, such as 'value.total > 100'.")
    @Nullable
    String where;

    private @Nullable RecordFilter expression;
    private @Nullable CommandDecoding decoding;
    private @Nullable LiteralFilter literals;
    private boolean anyMatched;
    private boolean warnedOfUndecoded;
    private boolean warnedOfField;

    boolean isEmpty() {
        return key == null && headers.isEmpty() && text == null && where == null;
    }

    /** Checks the options. */
    void prepare(CommandDecoding chosen) {
        decoding = chosen;

        try {
            expression = where == null ? null : RecordFilter.compile(where, chosen.ofAllParts());
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--where: " + e.getMessage(), e);
        }
        try {
            literals = new LiteralFilter(key, headers, text, chosen::ofAllParts);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--" + e.getMessage(), e);
        }
    }

    boolean matches(ConsumerRecord<byte[], byte[]> next) {
        if (isEmpty()) {
            return true;
        }
        CommandDecoding chosen = Objects.requireNonNull(decoding);
        try {
            boolean matches = Objects.requireNonNull(literals)
                            .matches(CommandDecoding.fields(next), part -> chosen.text(part, next))
                    && (expression == null || expression.matches(chosen.fieldsToFilter(next)));
            anyMatched |= matches;
            if (!warnedOfUndecoded) { // a command that waits for new records may never get to its end
                undecoded().ifPresent(warning -> {
                    warnedOfUndecoded = true;
                    warn(RegistryFailures.sentence(warning)
                            + " If the schemas are in an external registry, name it with --registry URL.");
                });
            }
            return matches;
        } catch (UncheckedIOException e) {
            throw RegistryFailures.explain(Objects.requireNonNull(e.getCause()));
        } catch (IllegalArgumentException e) {
            throw CliException.failed("--where: " + e.getMessage(), e);
        }
    }

    private Optional<String> undecoded() {
        return Optional.ofNullable(expression)
                .flatMap(RecordFilter::undecodedWarning)
                .or(() -> Optional.ofNullable(literals).flatMap(LiteralFilter::undecodedWarning));
    }

    private Optional<String> unknownField() {
        return Optional.ofNullable(expression)
                .flatMap(RecordFilter::unknownField)
                .map(field -> "--where: no record has the field " + field
                        + ". Check its spelling. If it is optional, write has(" + field + ") && before the condition.");
    }

    /** Points out a likely mistake once, for a command that waits for new records. These may still have the field. */
    void explainSilence() {
        if (!warnedOfField) {
            unknownField().ifPresent(warning -> {
                warnedOfField = true;
                warn(warning);
            });
        }
    }

    /** @throws CliException if the whole range was read, and the result may lack records: some were not decoded, or a field is misspelled */
    void requireComplete() {
        undecoded()
                .map(RegistryFailures::sentence)
                .map(warning -> warning + " To search their bytes, use: --where 'valueText.contains(\"TEXT\")'")
                .or(this::unknownField)
                .ifPresent(reason -> {
                    throw CliException.failed(reason);
                });
        if (expression != null && !anyMatched) {
            expression
                    .lastError()
                    .ifPresent(error -> warn("No record matches. For some, --where has no result: " + error));
        }
    }

    private void warn(String text) {
        if (decoding != null) {
            decoding.warn(text);
        }
    }
}
