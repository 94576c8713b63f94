package io.millrace.sql.syntax;

import java.util.List;
import java.util.Set;

/**
 * One place where a query sorts, groups or compares values.
 *
 * @param operands for each operand that is no quoted constant, the ends of the paths of the fields that it passes on. Empty for a computed value
 * @param isOrdered false if only equality counts
 * @param constants the quoted operands
 * @param isBound the constant is the start of a range, or its exclusive end. As text, a date lies before all its times, which is right there
 */
public record Comparison(List<Set<String>> operands, boolean isOrdered, List<String> constants, boolean isBound) {
    /** The operand of {@code SUMMARIZE} or {@code ORDER BY ALL} with a star. */
    public static final String EVERY_FIELD = "*";

    /** Returns true if a constant shows that the query means text: a word, or in an equality anything but a time. */
    public boolean meansText() {
        return constants.stream()
                .anyMatch(text -> isOrdered
                        ? text.chars().noneMatch(Character::isDigit)
                        : !text.matches("\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:.*)?"));
    }
}
