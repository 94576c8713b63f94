package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** Formats records with a template such as {@code %k: %v}. Most placeholders are those of kcat. */
record TemplateFormatter(List<RecordFormatter> parts) implements RecordFormatter {
    private static final Pattern TOKEN = Pattern.compile("%h\\{([^}]*)}|[%\\\\].?|[^%\\\\]+", Pattern.DOTALL);

    /** @throws CliException if the template has an unknown placeholder, or none */
    static TemplateFormatter parse(String template) {
        if (!template.contains("%")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--format takes text, json or a template such as '%k: %v', not '" + template + "'.");
        }
        List<MatchResult> tokens =
                new ArrayList<>(TOKEN.matcher(template).results().toList());
        if (tokens.getLast().group().equals("\\n")) {
            tokens.removeLast(); // each record ends with a newline anyway
        }
        return new TemplateFormatter(tokens.stream()
                .map(token -> token.group(1) == null ? part(token.group()) : header(token.group(1)))
                .toList());
    }

    private static RecordFormatter part(String token) {
        return switch (token) {
            case "%t" -> ConsumerRecord::topic;
            case "%p" -> next -> Integer.toString(next.partition());
            case "%o" -> next -> Long.toString(next.offset());
            case "%T" -> next -> Long.toString(next.timestamp());
            case "%d" -> next -> Instant.ofEpochMilli(next.timestamp()).toString();
            case "%k" -> next -> TextFormatter.text(next.key());
            case "%v", "%s" -> next -> TextFormatter.text(next.value());
            case "%K" -> next -> Integer.toString(next.serializedKeySize());
            case "%V", "%S" -> next -> Integer.toString(next.serializedValueSize());
            case "%h" -> TextFormatter::headerText;
            case "%%", "\\\\" -> _ -> token.substring(1);
            case "\\n" -> _ -> "\n";
            case "\\t" -> _ -> "\t";
            default -> literal(token);
        };
    }

    private static RecordFormatter literal(String text) {
        if (text.startsWith("%")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--format has the unknown placeholder '" + text
                            + "'. Use %t %p %o %T %d %k %v %K %V %h %h{NAME}, or %% for a percent sign.");
        }
        return _ -> text;
    }

    private static RecordFormatter header(String name) {
        return next -> {
            Header header = next.headers().lastHeader(name);
            return header == null ? "" : TextFormatter.text(header.value());
        };
    }

    @Override
    public String format(ConsumerRecord<byte[], byte[]> consumed) {
        return parts.stream().map(part -> part.format(consumed)).collect(Collectors.joining());
    }
}
