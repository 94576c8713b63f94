package io.millrace.sql;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of {@link FieldCopy} for plain JSON of which a query uses single strings, numbers and booleans. It copies their bytes. It gives either the
 * same result or none, so {@link FieldCopy} alone widens types and reports errors.
 */
final class ScalarCopy {
    /** Below the limit of the full parser for a string. */
    private static final int BYTES_MAX = 16 << 20;

    private final byte[] json;
    private final JsonCursor cursor;
    private byte[] copy = new byte[64];
    private int length;

    /** A key, a value or a field that the query names. */
    static final class Field {
        private final Shape shape;
        private final byte[] label;

        /** Empty if the query uses it whole. Otherwise records add no fields to the shape. */
        private final List<Field> fields;

        Field(Shape shape) {
            this.shape = shape;
            this.label = shape.jsonLabel().getBytes(StandardCharsets.UTF_8);
            this.fields = shape.isUsedWhole()
                    ? List.of()
                    : shape.fields().map(Field::new).toList();
        }
    }

    private ScalarCopy(byte[] json) {
        this.json = json;
        this.cursor = new JsonCursor(json);
    }

    /** Returns null if the value needs {@link FieldCopy}. */
    static @Nullable String copy(byte[] json, Field root) {
        if (root.fields.isEmpty() || json.length > BYTES_MAX) {
            return null;
        }
        var run = new ScalarCopy(json);
        return run.object(root, 1) && run.cursor.isAtEnd()
                ? new String(run.copy, 0, run.length, StandardCharsets.UTF_8)
                : null;
    }

    private boolean object(Field object, int depth) {
        if (object.fields.isEmpty() || !fits(object.shape, Traits.OBJECT) || !cursor.take('{')) {
            return false;
        }
        append('{');
        if (cursor.peek() != '}') {
            do {
                if (!member(object, depth)) {
                    return false;
                }
            } while (cursor.take(','));
        }
        append('}');
        return cursor.take('}');
    }

    private boolean member(Field object, int depth) {
        cursor.peek();
        int start = cursor.position();
        if (!cursor.skipName()) {
            return false;
        }
        Field field = find(object.fields, start, cursor.position());
        if (!cursor.take(':')) {
            return false;
        }
        if (field == null) {
            return cursor.skipValue(depth);
        }
        if (copy[length - 1] != '{') {
            append(',');
        }
        append(field.label, 0, field.label.length);
        return cursor.peek() == '{' ? object(field, depth + 1) : scalar(field.shape, depth);
    }

    /** A label is a name with its quotes and a colon. */
    private @Nullable Field find(List<Field> fields, int start, int end) {
        for (int i = 0; i < fields.size(); i++) {
            byte[] label = fields.get(i).label;
            if (label.length - 1 == end - start && Arrays.equals(label, 0, end - start, json, start, end)) {
                return fields.get(i);
            }
        }
        return null;
    }

    private boolean scalar(Shape shape, int depth) {
        int first = cursor.peek();
        int start = cursor.position();
        if (first == '[' || (first != 'n' && shape.needsObject()) || !cursor.skipValue(depth)) {
            return false;
        }
        append(json, start, cursor.position());
        return switch (first) {
            case '"' -> !cursor.hadEscape() && fits(shape, Traits.TEXT);
            case 't', 'f' -> fits(shape, Traits.BOOLEAN);
            case 'n' -> fits(shape, 0);
            default -> numberFits(shape, first == '-' ? start + 1 : start, cursor.position());
        };
    }

    private boolean numberFits(Shape shape, int start, int end) {
        int point = end;
        for (int i = start; i < end; i++) {
            if (json[i] == '.') {
                point = i;
            } else if (json[i] == 'e' || json[i] == 'E') {
                return false;
            }
        }
        int traits = Traits.PRESENT | Traits.NUMBER;
        if (point == end) {
            return end - start <= FieldCopy.SAFE_INTEGER_DIGITS && shape.holds(traits, end - start, 0);
        }
        int wholeDigits = json[start] == '0' ? 0 : point - start;
        int scale = end - point - 1;
        return wholeDigits + scale <= FieldCopy.DOUBLE_DIGITS
                && shape.holds(traits | Traits.FRACTION, wholeDigits, scale);
    }

    private static boolean fits(Shape shape, int traits) {
        return shape.holds(traits | Traits.PRESENT, 0, 0);
    }

    private void append(char character) {
        reserve(1);
        copy[length++] = (byte) character;
    }

    private void append(byte[] bytes, int start, int end) {
        reserve(end - start);
        System.arraycopy(bytes, start, copy, length, end - start);
        length += end - start;
    }

    private void reserve(int bytes) {
        if (length + bytes > copy.length) {
            copy = Arrays.copyOf(copy, 2 * (length + bytes));
        }
    }
}
