package io.millrace.formats.schema;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.CharConversionException;
import java.io.Serial;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why text is not JSON. Jackson's messages name its classes, features and tokens, so only the parts that quote the input are kept. */
public final class JsonProblems {
    /** The explanation of a failure that has no rule. */
    static final String UNKNOWN = "its syntax is wrong";

    /** The group is the code of a character. */
    private static final String CHARACTER = "(?:'.' \\(|\\(CTRL-CHAR, )code (\\d{1,7})";

    private static final String UNEXPECTED = "Unexpected character \\(" + CHARACTER;

    /** The first one that matches the start of a message applies. */
    private static final List<Rule> RULES = List.of(
            new Rule("Unexpected end-of-input", _ -> "it ends too early"),
            new Rule("No content to map", _ -> "it is empty"),
            new Rule("Trailing token", _ -> "more text follows the first value"),
            new Rule("Duplicate field '(.*?)'(?:$| for `)", found -> "the field '" + quoted(found) + "' is repeated"),
            new Rule(
                    "Unexpected close marker '(.)'",
                    found -> "'" + quoted(found) + "' has no matching opening bracket"),
            new Rule(
                    "Unrecognized token '(.*)': was expecting",
                    found -> "'" + quoted(found) + "' is not a value. Text needs double quotes"),
            new Rule("Non-standard token '(.*?)'", found -> "JSON has no number " + quoted(found)),
            new Rule(
                    "Invalid numeric value: Leading zero",
                    _ -> "a number must not start with 0. Text needs double quotes"),
            new Rule(
                    "Numeric value \\((.*?)\\) out of range",
                    found -> "the number " + quoted(found) + " is out of range"),
            new Rule(
                    "Illegal unquoted character \\(" + CHARACTER,
                    found -> "a string has " + character(found) + ". Escape it, or close the string"),
            new Rule(
                    "Unrecognized character escape " + CHARACTER,
                    found -> "a backslash stands before " + character(found) + ". Write a backslash as \\\\"),
            new Rule("Illegal character \\(" + CHARACTER, found -> character(found) + " is misplaced"),
            new Rule("Invalid UTF-8", _ -> "a character is misplaced, or is not valid UTF-8"),
            new Rule(".*surrogate", _ -> "a name has an unpaired surrogate"),
            new Rule(UNEXPECTED + ".*comment", _ -> "JSON has no comments"),
            new Rule(UNEXPECTED + ".*hex-digit", _ -> "\\u needs four hexadecimal digits"),
            new Rule(UNEXPECTED + ".*in numeric value", found -> "a number is malformed at " + character(found)),
            new Rule(UNEXPECTED + ".*comma to separate", found -> expected("a comma or a closing bracket", found)),
            new Rule(UNEXPECTED + ".*colon to separate", found -> expected("a colon", found)),
            new Rule(UNEXPECTED + ".*to start field name", found -> expected("a name in double quotes", found)),
            new Rule(UNEXPECTED + ".*expected a (?:valid )?value", found -> expected("a value", found)),
            new Rule(UNEXPECTED, found -> character(found) + " is misplaced"),
            new Rule(
                    "Document nesting depth .*?allowed \\((\\d+)",
                    found -> "it has more than " + quoted(found) + " levels"),
            new Rule("Token count ", _ -> "it has too many values"),
            new Rule(
                    "(Number|String|Name) (?:value )?length .*?allowed \\((\\d+)",
                    found -> "a " + quoted(found).toLowerCase(Locale.ROOT) + " has more than " + found.group(2)
                            + " characters"),
            new Rule("Current token |Cannot deserialize ", _ -> "a value has the wrong type"));

    private record Rule(Pattern message, Function<MatchResult, String> explanation) {
        Rule(String message, Function<MatchResult, String> explanation) {
            this(Pattern.compile(message, Pattern.DOTALL), explanation);
        }
    }

    /** Refuses a number while a tree is built. Its message is shown as it is. */
    public static final class NumberLimitException extends NumberFormatException {
        @Serial
        private static final long serialVersionUID = 1;

        public NumberLimitException(String message) {
            super(message);
        }
    }

    private JsonProblems() {}

    /** Returns a clause that can follow "is not valid JSON: ", for any failure of a parser. */
    public static String describe(Exception failure) {
        return switch (failure) {
            case JsonEOFException _ -> "it ends too early";
            case NumberLimitException e -> String.valueOf(e.getMessage());
            case CharConversionException _ -> "it is not text in UTF-8";
            case JacksonException e
            when !(e.getCause() instanceof NumberFormatException) -> explain(String.valueOf(e.getOriginalMessage()));
            case JacksonException _, NumberFormatException _ -> "a number is out of range";
            default -> UNKNOWN;
        };
    }

    private static String explain(String message) {
        for (Rule rule : RULES) {
            Matcher found = rule.message().matcher(message);
            if (found.lookingAt()) {
                return rule.explanation().apply(found);
            }
        }
        return UNKNOWN;
    }

    private static String expected(String wanted, MatchResult found) {
        return "expected " + wanted + ", but found " + character(found);
    }

    private static String quoted(MatchResult found) {
        return SchemaJson.excerpt(found.group(1));
    }

    /** A parser of bytes reports only the first byte of a character outside ASCII. */
    private static String character(MatchResult found) {
        int code = Integer.parseInt(found.group(1));
        if (code > '~') {
            return "a character outside ASCII";
        }
        if (code == '\n' || code == '\r') {
            return "a line break";
        }
        if (code == '\'') {
            return "a single quote";
        }
        return code < ' ' ? String.format(Locale.ROOT, "the control character U+%04X", code) : "'" + (char) code + "'";
    }
}
