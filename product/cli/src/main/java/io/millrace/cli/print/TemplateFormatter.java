package io.millrace.cli.print;

import io.millrace.cli.command.CliException;
import io.millrace.formats.ByteText;
import io.millrace.formats.registry.RecordPart;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** Formats records with a template such as {@code %k: %v}. Most placeholders are those of kcat. */
public record TemplateFormatter(List<RecordFormatter> parts) implements RecordFormatter {
    private static final Pattern TOKEN = Pattern.compile("%h\\{([^}]*)}|[%\\\\].?|[^%\\\\]+", Pattern.DOTALL);

    /** @throws CliException if the template has an unknown placeholder, or none */
    public static TemplateFormatter parse(String template) {
        if (!template.contains("%")) {
            throw CliException.usage(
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

    /** The parts of a record whose content a template prints. */
    public static Set<RecordPart> shownParts(String template) {
        return TOKEN.matcher(template)
                .results()
                .map(MatchResult::group)
                .filter(Set.of("%k", "%v", "%s")::contains)
                .map(token -> token.equals("%k") ? RecordPart.KEY : RecordPart.VALUE)
                .collect(Collectors.toSet());
    }

    private static RecordFormatter part(String token) {
        return switch (token) {
            case "%t" -> text(ConsumerRecord::topic);
            case "%p" -> text(ConsumerRecord::partition);
            case "%o" -> text(ConsumerRecord::offset);
            case "%T" -> text(ConsumerRecord::timestamp);
            case "%d" -> text(next -> Instant.ofEpochMilli(next.timestamp()));
            case "%k" -> (next, out) -> ByteText.write(next.key(), out);
            case "%v", "%s" -> (next, out) -> ByteText.write(next.value(), out);
            case "%K" -> text(ConsumerRecord::serializedKeySize);
            case "%V", "%S" -> text(ConsumerRecord::serializedValueSize);
            case "%h" -> TextFormatter::writeHeaders;
            case "%%", "\\\\" -> text(_ -> token.substring(1));
            case "\\n" -> text(_ -> "\n");
            case "\\t" -> text(_ -> "\t");
            default -> literal(token);
        };
    }

    private static RecordFormatter literal(String text) {
        if (text.startsWith("%")) {
            throw CliException.usage("--format has the unknown placeholder '" + text
                    + "'. Use %t %p %o %T %d %k %v %K %V %h %h{NAME}, or %% for a percent sign.");
        }
        return text(_ -> text);
    }

    private static RecordFormatter text(Function<ConsumerRecord<byte[], byte[]>, Object> field) {
        return (next, out) -> out.write(field.apply(next).toString());
    }

    private static RecordFormatter header(String name) {
        return (next, out) -> {
            Header header = next.headers().lastHeader(name);
            if (header != null) {
                ByteText.write(header.value(), out);
            }
        };
    }

    @Override
    public void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) throws IOException {
        for (RecordFormatter part : parts) {
            part.write(consumed, out);
        }
    }
}
