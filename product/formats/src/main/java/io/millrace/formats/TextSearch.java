package io.millrace.formats;

import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a text in UTF-8 bytes, for all searches. It also finds the text where JSON has written characters as escapes. Its time is linear in
 * the size of the bytes. Safe for any thread.
 */
public final class TextSearch {
    private static final int INVALID = -1;
    private static final int ASCII = 128;
    private static final int SHARP_S = 'ß';
    private static final int ESCAPE_BYTES = 6;
    private static final String ESCAPE_LETTERS = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    /** White space, and the invisible characters that are copied with a text from a web page. */
    private static final Pattern PADDING = Pattern.compile("[\\s\\p{Z}\\u200b\\ufeff]");

    /** A quote before a colon or comma marks a piece of JSON. Commands print JSON without the spaces that its producer has written. */
    private static final Pattern JSON_PIECE = Pattern.compile("\"\\s*[:,]");

    private enum Escapes {
        LITERAL,
        RESOLVED,
        /** JSON within a JSON string has several backslashes in each escape. */
        NESTED
    }

    private final boolean isTyped;
    private final List<Needle> needles;

    private TextSearch(Stream<String> spellings, boolean isTyped) {
        this.isTyped = isTyped;
        this.needles = spellings
                .filter(text -> !text.isEmpty())
                .distinct()
                .map(Needle::new)
                .toList();
    }

    /** For programs, which choose records by exactly these characters. */
    public static TextSearch exact(String text) {
        return new TextSearch(Stream.of(text), false);
    }

    /**
     * For a text that a person has typed or pasted. Ignores its case, the space around it, how its accents are composed, and all spaces if it
     * is a piece of JSON. Also finds it in JSON within a JSON string, and in Latin-1.
     */
    public static TextSearch typed(String text) {
        return new TextSearch(
                Stream.of(Normalizer.Form.NFC, Normalizer.Form.NFD)
                        .map(form -> Normalizer.normalize(withoutPadding(text), form)),
                true);
    }

    public static String withoutPadding(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && PADDING.matcher(text).region(start, start + 1).matches()) {
            start++;
        }
        while (start < end && PADDING.matcher(text).region(end - 1, end).matches()) {
            end--;
        }
        return text.substring(start, end);
    }

    public boolean isEmpty() {
        return needles.isEmpty();
    }

    public boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        for (Needle needle : needles) {
            var text = new Characters(bytes, Escapes.LITERAL);
            if (needle.isIn(text)
                    || (text.hasBackslash && needle.isIn(new Characters(bytes, Escapes.RESOLVED)))
                    || (isTyped && text.hasTwoBackslashes && needle.isIn(new Characters(bytes, Escapes.NESTED)))) {
                return true;
            }
        }
        return isEmpty();
    }

    private int folded(int character) {
        return isTyped && character != INVALID ? Character.toLowerCase(Character.toUpperCase(character)) : character;
    }

    /** One spelling of the text, with the table of the Knuth-Morris-Pratt algorithm. */
    private final class Needle {
        private final int[] wanted;

        /** For each number of matched characters, how many of them still match after a mismatch. */
        private final int[] fallback;

        /** The ASCII characters that can neither start a match nor an escape. */
        private final boolean[] skipped = new boolean[ASCII];

        private final boolean ignoresSpaces;

        Needle(String text) {
            ignoresSpaces = isTyped && JSON_PIECE.matcher(text).find();
            wanted = text.codePoints()
                    .filter(each -> !isIgnored(each))
                    .map(TextSearch.this::folded)
                    .flatMap(each -> isTyped && each == SHARP_S ? IntStream.of('s', 's') : IntStream.of(each))
                    .toArray();
            fallback = new int[wanted.length + 1];
            for (int i = 1; i < wanted.length; i++) {
                fallback[i + 1] = advance(fallback[i], wanted[i]);
            }
            for (int c = 0; c < ASCII; c++) {
                skipped[c] = c != '\\' && folded(c) != wanted[0];
            }
        }

        private boolean isIgnored(int character) {
            return ignoresSpaces && (character == ' ' || character == '\n' || character == '\r' || character == '\t');
        }

        boolean isIn(Characters text) {
            int matched = 0;
            while (matched < wanted.length && (matched == 0 ? text.skip(skipped) : text.hasNext())) {
                int next = folded(text.next());
                if (!isIgnored(next)) {
                    matched = isTyped && next == SHARP_S ? advance(advance(matched, 's'), 's') : advance(matched, next);
                }
            }
            return matched == wanted.length;
        }

        private int advance(int matched, int character) {
            if (matched == wanted.length) {
                return matched;
            }
            int length = matched;
            while (length > 0 && wanted[length] != character) {
                length = fallback[length];
            }
            return wanted[length] == character ? length + 1 : 0;
        }
    }

    /** Reads code points from bytes without copying them. */
    private final class Characters {
        private final ByteBuffer bytes;
        private final Escapes escapes;
        private int at;
        private boolean hasBackslash;
        private boolean hasTwoBackslashes;

        Characters(ByteBuffer bytes, Escapes escapes) {
            this.bytes = bytes;
            this.escapes = escapes;
            this.at = bytes.position();
        }

        boolean hasNext() {
            return at < bytes.limit();
        }

        /** Passes these ASCII characters, and returns whether another one follows. */
        boolean skip(boolean[] skipped) {
            int next = at;
            for (int end = bytes.limit(); next < end; next++) {
                byte c = bytes.get(next);
                if (c < 0 || !skipped[c]) {
                    break;
                }
            }
            at = next;
            return hasNext();
        }

        int next() {
            int first = bytes.get(at++);
            if (first == '\\') {
                hasBackslash = true;
                hasTwoBackslashes |= hasNext() && bytes.get(at) == '\\';
                at = lastBackslash(at - 1) + 1;
                return escapes != Escapes.LITERAL && hasNext() ? escaped() : first;
            }
            if (first >= 0) {
                return first;
            }
            int second = at;
            int character = multibyte(first & 0xff);
            if (character != INVALID || !isTyped) {
                return character;
            }
            at = second;
            return first & 0xff; // its character in Latin-1
        }

        /** Passes the repeated backslashes of a nested escape that starts at this index. */
        private int lastBackslash(int start) {
            int last = start;
            while (escapes == Escapes.NESTED
                    && last + 1 < bytes.limit()
                    && bytes.get(last) == '\\'
                    && bytes.get(last + 1) == '\\') {
                last++;
            }
            return last;
        }

        private int multibyte(int first) {
            int following = first >= 0xf8 ? 0 : first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : first >= 0xc2 ? 1 : 0;
            int character = first & (0x3f >> following);
            for (int i = 0; i < following; i++) {
                if (!hasNext() || (bytes.get(at) & 0xc0) != 0x80) {
                    return INVALID;
                }
                character = (character << 6) | (bytes.get(at++) & 0x3f);
            }
            return character >= ASCII && following > 0 && Character.isValidCodePoint(character) ? character : INVALID;
        }

        /** Reads the rest of an escape. A backslash that starts none stands for itself. */
        private int escaped() {
            int letter = ESCAPE_LETTERS.indexOf(bytes.get(at));
            if (letter >= 0) {
                at++;
                return ESCAPED.charAt(letter);
            }
            int unit = unitAt(at - 1);
            if (unit == INVALID) {
                return '\\';
            }
            at += ESCAPE_BYTES - 1;
            int lowStart = lastBackslash(at);
            int low = unitAt(lowStart);
            if (low == INVALID || !Character.isSurrogatePair((char) unit, (char) low)) {
                return unit;
            }
            at = lowStart + ESCAPE_BYTES;
            return Character.toCodePoint((char) unit, (char) low);
        }

        /** Returns the UTF-16 unit of an escape with four hex digits. */
        private int unitAt(int start) {
            if (bytes.limit() - start < ESCAPE_BYTES || bytes.get(start) != '\\' || bytes.get(start + 1) != 'u') {
                return INVALID;
            }
            int unit = 0;
            for (int i = start + 2; i < start + ESCAPE_BYTES; i++) {
                if (!HexFormat.isHexDigit(bytes.get(i))) {
                    return INVALID;
                }
                unit = (unit << 4) | HexFormat.fromHexDigit(bytes.get(i));
            }
            return unit;
        }
    }
}
