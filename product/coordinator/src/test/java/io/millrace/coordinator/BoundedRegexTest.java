package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundedRegexTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "((a{40}){40,}){0,40}",
                "([)]a{1000}){1000}",
                "(\\Q(\\Ea{1000}){1000}",
                "a{1001}"
            })
    void rejectsCountsThatExpandToTooManyCopies(String text) {
        assertThatThrownBy(() -> BoundedRegex.compile(text)).isInstanceOf(PatternSyntaxException.class);
    }

    @Test
    void limitsLengthAndLengthTimesRepetitions() {
        assertThatThrownBy(() -> BoundedRegex.compile("a".repeat(10_001))).isInstanceOf(PatternSyntaxException.class);
        assertThatThrownBy(() -> BoundedRegex.compile("(" + "a".repeat(5_000) + "){1000}"))
                .isInstanceOf(PatternSyntaxException.class);
        assertThat(BoundedRegex.compile("a".repeat(10_000)).matches("a")).isFalse();
    }

    @Test
    void rejectsNestedGroupsThatWouldOverflowTheStack() {
        assertThatThrownBy(() -> BoundedRegex.compile("(".repeat(5_000) + ")".repeat(5_000)))
                .isInstanceOf(PatternSyntaxException.class);
        assertThat(BoundedRegex.compile("(".repeat(500) + "a" + ")".repeat(500)).matches("a"))
                .isTrue();
    }

    @Test
    void acceptsUsualCounts() {
        String uuid = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
        assertThat(BoundedRegex.compile(uuid).matches("01234567-89ab-cdef-0123-456789abcdef"))
                .isTrue();
        assertThat(BoundedRegex.compile("[a-z]{1,249}\\x{2019}[a-z]{1000}").matches("a"))
                .isFalse();
    }
}
