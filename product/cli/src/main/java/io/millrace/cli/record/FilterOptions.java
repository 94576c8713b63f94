package io.millrace.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CliException;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import io.millrace.formats.TextSearch;
import io.millrace.formats.registry.RecordPart;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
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

    @Option(names = "--contains", paramLabel = "TEXT", description = "Only records whose value contains this text.")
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
    private @Nullable TextSearch search;
    private boolean anyMatched;
    private Optional<String> firstWarning = Optional.empty();

    boolean isEmpty() {
        return key == null && headers.isEmpty() && text == null && where == null;
    }

    /** Checks the options. {@code --where} always reads decoded fields; the other filters do if the user has asked for decoding. */
    void prepare(CommandDecoding chosen) {
        decoding = chosen;
        search = text == null ? null : new TextSearch(text, false);
        try {
            expression = where == null ? null : RecordFilter.compile(where, chosen.ofAllParts());
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--where: " + e.getMessage(), e);
        }
        for (String header : headers) {
            if (header.indexOf('=') < 1) {
                throw CliException.usage("--header requires NAME=VALUE, not '" + header + "'.");
            }
        }
    }

    boolean matches(ConsumerRecord<byte[], byte[]> next) {
        return headers.stream().allMatch(header -> hasHeader(next, header))
                && (key == null || Arrays.equals(key.getBytes(UTF_8), content(RecordPart.KEY, next)))
                && (search == null || search.isIn(Utils.wrapNullable(content(RecordPart.VALUE, next))))
                && (expression == null || satisfies(expression, next));
    }

    private byte @Nullable [] content(RecordPart part, ConsumerRecord<byte[], byte[]> next) {
        return decoding == null ? CommandDecoding.bytes(part, next) : decoding.text(part, next);
    }

    private boolean satisfies(RecordFilter condition, ConsumerRecord<byte[], byte[]> next) {
        try {
            boolean matches = condition.matches(new RecordFields(
                    next.partition(),
                    next.offset(),
                    next.timestamp(),
                    Utils.wrapNullable(next.key()),
                    Utils.wrapNullable(next.value()),
                    next.headers()));
            anyMatched |= matches;
            if (firstWarning.isEmpty()) { // a command that waits for new records may never get to its end
                firstWarning = condition.undecodedWarning();
                firstWarning.ifPresent(warning -> warn(RegistryFailures.sentence(warning)
                        + " If the schemas are in an external registry, name it with --registry URL."));
            }
            return matches;
        } catch (UncheckedIOException e) {
            throw RegistryFailures.explain(Objects.requireNonNull(e.getCause()));
        } catch (IllegalArgumentException e) {
            throw CliException.failed("--where: " + e.getMessage(), e);
        }
    }

    /** Counts the records that could not be decoded, or points out a likely mistake, such as a misspelled field. */
    void explainResult() {
        if (expression == null) {
            return;
        }
        Optional<String> undecoded = expression.undecodedWarning();
        if (!undecoded.equals(firstWarning)) {
            undecoded.ifPresent(this::warn);
        } else if (undecoded.isEmpty() && !anyMatched) {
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

    private static boolean hasHeader(ConsumerRecord<byte[], byte[]> next, String header) {
        int equalsSign = header.indexOf('=');
        byte[] value = header.substring(equalsSign + 1).getBytes(UTF_8);
        for (Header each : next.headers().headers(header.substring(0, equalsSign))) {
            if (Arrays.equals(value, each.value())) {
                return true;
            }
        }
        return false;
    }
}
