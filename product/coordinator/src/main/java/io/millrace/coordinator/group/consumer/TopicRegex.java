package io.millrace.coordinator.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.coordinator.BoundedRegex;
import java.util.Optional;

/**
 * A regular expression for topic names. Isolates RE2/J, so that a broker loads its classes only when a client
 * subscribes by regular expression.
 */
final class TopicRegex {
    private final Pattern pattern;

    /** @throws PatternSyntaxException if the expression is invalid */
    TopicRegex(String regex) {
        pattern = BoundedRegex.compile(regex);
    }

    /** Describes why an expression is invalid; empty if it is valid. */
    static Optional<String> error(String regex) {
        try {
            BoundedRegex.compile(regex);
            return Optional.empty();
        } catch (PatternSyntaxException e) {
            return Optional.of(e.getDescription());
        }
    }

    /** Whether the whole topic name matches. */
    boolean matches(String topic) {
        return pattern.matches(topic);
    }
}
