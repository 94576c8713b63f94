package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;

/** Removes the headers that {@code replay --drop-header} names, and tracks the names that no record has had. For one thread. */
final class DroppedHeaders {
    private static final String ANY_END = "*";

    private final List<String> patterns;
    private final Set<String> unused;

    /** @param patterns names, or the starts of names followed by an asterisk */
    DroppedHeaders(List<String> patterns) {
        for (String pattern : patterns) {
            if (pattern.isEmpty() || pattern.substring(0, pattern.length() - 1).contains(ANY_END)) {
                throw CliException.usage(
                        "--drop-header requires a name, or the start of names followed by *, not '" + pattern + "'.");
            }
        }
        this.patterns = List.copyOf(patterns);
        this.unused = new LinkedHashSet<>(patterns);
    }

    /** Notes the names that an original has. */
    void see(Header[] headers) {
        unused.removeIf(pattern -> Stream.of(headers).anyMatch(header -> matches(pattern, header)));
    }

    Header[] remaining(Header[] headers) {
        return Stream.of(headers)
                .filter(header -> patterns.stream().noneMatch(pattern -> matches(pattern, header)))
                .toArray(Header[]::new);
    }

    private static boolean matches(String pattern, Header header) {
        return pattern.endsWith(ANY_END)
                ? header.key().regionMatches(0, pattern, 0, pattern.length() - 1)
                : header.key().equals(pattern);
    }

    List<String> unused() {
        return List.copyOf(unused);
    }
}
