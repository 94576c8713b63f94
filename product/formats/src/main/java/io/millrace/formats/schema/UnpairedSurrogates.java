package io.millrace.formats.schema;

import java.util.Optional;

/** Handles halves of UTF-16 surrogate pairs. JSON can escape one, but UTF-8 cannot hold it, and the JDK would write a question mark. */
public final class UnpairedSurrogates {
    private UnpairedSurrogates() {}

    public static boolean occurIn(CharSequence text) {
        return find(text, 0) >= 0;
    }

    /** Continues a sentence about the text; empty if UTF-8 can hold it. */
    public static Optional<String> problem(String text) {
        int index = find(text, 0);
        return index < 0
                ? Optional.empty()
                : Optional.of("has the unpaired surrogate " + escape(text.charAt(index))
                        + ", which UTF-8 cannot hold. Remove it, or add the other half of the character");
    }

    /** Returns the same JSON in a form that UTF-8 can hold. */
    public static String escapeIn(String json) {
        int index = find(json, 0);
        if (index < 0) {
            return json;
        }
        var escaped = new StringBuilder();
        int start = 0;
        while (index >= 0) {
            escaped.append(json, start, index).append(escape(json.charAt(index)));
            start = index + 1;
            index = find(json, start);
        }
        return escaped.append(json, start, json.length()).toString();
    }

    private static String escape(char surrogate) {
        return "\\u" + Integer.toHexString(surrogate);
    }

    private static int find(CharSequence text, int start) {
        int index = start;
        while (index < text.length()) {
            int character = Character.codePointAt(text, index);
            if (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE) {
                return index;
            }
            index += Character.charCount(character);
        }
        return -1;
    }
}
