package io.millrace.sql;

import com.google.common.base.Utf8;
import java.util.HexFormat;

/**
 * Skips over JSON in UTF-8 without allocating. It accepts only valid JSON, but not all of it: a method returns false for anything invalid, rare or near a
 * limit of the full parser. The position is undefined then.
 */
final class JsonCursor {
    private static final int DEPTH_MAX = 32;
    private static final int NAME_BYTES_MAX = 1_000;
    private static final int DIGITS_MAX = 100;

    private final byte[] json;
    private int position;
    private boolean hadEscape;

    JsonCursor(byte[] json) {
        this.json = json;
    }

    int position() {
        return position;
    }

    /** True if the last string had a backslash. */
    boolean hadEscape() {
        return hadEscape;
    }

    /** Skips white space, and returns the next byte, or 0 at the end. */
    int peek() {
        int next = at(position);
        while (next <= ' ' && (next == ' ' || next == '\n' || next == '\r' || next == '\t')) {
            next = at(++position);
        }
        return next;
    }

    /** Skips this character if it is the next after white space. */
    boolean take(char expected) {
        boolean found = peek() == expected;
        if (found) {
            position++;
        }
        return found;
    }

    boolean isAtEnd() {
        return peek() == 0 && position == json.length;
    }

    boolean skipName() {
        int start = position;
        return peek() == '"' && skipString() && !hadEscape && position - start <= NAME_BYTES_MAX;
    }

    /** @param depth the number of objects and arrays around the value */
    boolean skipValue(int depth) {
        return switch (peek()) {
            case '"' -> skipString();
            case '{' -> skipMembers('}', depth);
            case '[' -> skipMembers(']', depth);
            case 't' -> skipWord("true");
            case 'f' -> skipWord("false");
            case 'n' -> skipWord("null");
            default -> skipNumber();
        };
    }

    private boolean skipMembers(char end, int depth) {
        if (depth >= DEPTH_MAX) {
            return false;
        }
        position++;
        if (take(end)) {
            return true;
        }
        do {
            if ((end == '}' && !(skipName() && take(':'))) || !skipValue(depth + 1)) {
                return false;
            }
        } while (take(','));
        return take(end);
    }

    private boolean skipString() {
        int start = position + 1;
        int next = start;
        boolean isAscii = true;
        hadEscape = false;
        while (true) {
            next = endOfPlainText(json, next);
            int character = at(next++);
            if (character == '"') {
                position = next;
                return isAscii || Utf8.isWellFormed(json, start, next - start);
            } else if (character == '\\') {
                hadEscape = true;
                if (!isEscape(next++)) {
                    return false;
                }
            } else if (character < 0) {
                isAscii = false;
            } else {
                return false;
            }
        }
    }

    private static int endOfPlainText(byte[] json, int start) {
        int next = start;
        while (next < json.length && json[next] >= ' ' && json[next] != '"' && json[next] != '\\') {
            next++;
        }
        return next;
    }

    private boolean isEscape(int index) {
        return at(index) == 'u'
                ? isHex(index + 1) && isHex(index + 2) && isHex(index + 3) && isHex(index + 4)
                : "\"\\/bfnrt".indexOf(at(index)) >= 0;
    }

    private boolean isHex(int index) {
        return HexFormat.isHexDigit(at(index));
    }

    private boolean skipWord(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (!skipByte(word.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private boolean skipNumber() {
        skipByte('-');
        if (!(skipByte('0') || skipDigits()) || (skipByte('.') && !skipDigits())) {
            return false;
        }
        if (!skipByte('e') && !skipByte('E')) {
            return true;
        }
        if (!skipByte('-')) {
            skipByte('+');
        }
        return skipDigits();
    }

    private boolean skipDigits() {
        int start = position;
        while (at(position) >= '0' && at(position) <= '9') {
            position++;
        }
        return position > start && position - start <= DIGITS_MAX;
    }

    private boolean skipByte(char expected) {
        boolean found = at(position) == expected;
        if (found) {
            position++;
        }
        return found;
    }

    private int at(int index) {
        return index < json.length ? json[index] : 0;
    }
}
