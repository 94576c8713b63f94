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

    private final boolean ignoresCase;
    private final List<Needle> needles;

    private TextSearch(Stream<String> spellings, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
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

    /** For a text that a person has typed or pasted. Ignores its case, the space around it, and how its accents are composed. */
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
            var text = new Characters(bytes, false);
            if (needle.isIn(text) || (text.hasBackslash && needle.isIn(new Characters(bytes, true)))) {
                return true;
            }
        }
        return isEmpty();
    }

    private int folded(int character) {
        return ignoresCase && character != INVALID
                ? Character.toLowerCase(Character.toUpperCase(character))
                : character;
    }

    /** One spelling of the text, with the table of the Knuth-Morris-Pratt algorithm. */
    private final class Needle {
        private final int[] wanted;

        /** For each number of matched characters, how many of them still match after a mismatch. */
        private final int[] fallback;

        /** The ASCII characters that can neither start a match nor an escape. */
        private final boolean[] skipped = new boolean[ASCII];

        Needle(String text) {
            wanted = text.codePoints()
                    .map(TextSearch.this::folded)
                    .flatMap(each -> ignoresCase && each == SHARP_S ? IntStream.of('s', 's') : IntStream.of(each))
                    .toArray();
            fallback = new int[wanted.length + 1];
            for (int i = 1; i < wanted.length; i++) {
                fallback[i + 1] = advance(fallback[i], wanted[i]);
            }
            for (int c = 0; c < ASCII; c++) {
                skipped[c] = c != '\\' && folded(c) != wanted[0];
            }
        }

        boolean isIn(Characters text) {
            int matched = 0;
            while (matched < wanted.length && (matched == 0 ? text.skip(skipped) : text.hasNext())) {
                int next = folded(text.next());
                matched = ignoresCase && next == SHARP_S ? advance(advance(matched, 's'), 's') : advance(matched, next);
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
    private static final class Characters {
        private final ByteBuffer bytes;
        private final boolean resolvesEscapes;
        private int at;
        private boolean hasBackslash;

        Characters(ByteBuffer bytes, boolean resolvesEscapes) {
            this.bytes = bytes;
            this.resolvesEscapes = resolvesEscapes;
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
                return resolvesEscapes && hasNext() ? escaped() : first;
            }
            return first >= 0 ? first : multibyte(first & 0xff);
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
            int low = unitAt(at);
            if (low == INVALID || !Character.isSurrogatePair((char) unit, (char) low)) {
                return unit;
            }
            at += ESCAPE_BYTES;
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
