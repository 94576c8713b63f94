package io.millrace.sql;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.UnpairedSurrogates;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies the fields that a query uses from one JSON value, and compares them with their {@link Shape}. A null shape stands for a part that needs no type. */
final class FieldCopy {
    /** A DOUBLE holds all integers with so many digits. */
    private static final int SAFE_INTEGER_DIGITS = 15;

    /** A fraction with more digits was not printed from a DOUBLE. */
    private static final int DOUBLE_DIGITS = 17;

    private static final Pattern OBJECT_IN_TEXT = Pattern.compile("[\\s\\[]*\\{\\s*\"");

    private final JsonParser json;
    private final @Nullable String place;
    private final StringBuilder copy = new StringBuilder(128);
    private boolean fits = true;

    /** @param place names the record if the shape is to be widened; null to only compare */
    FieldCopy(JsonParser json, @Nullable String place) {
        this.json = json;
        this.place = place;
    }

    /** Returns null if the shape has to be widened first. Without a shape, it copies all fields under their own names. */
    @Nullable
    String copy(@Nullable Shape root, DeclaredType declared) throws IOException, SchemaMismatchException {
        json.nextToken();
        value(root, declared, false, true);
        if (json.nextToken() != null) {
            throw new SchemaMismatchException("It has more than one JSON value");
        }
        return fits ? copy.toString() : null;
    }

    private void value(@Nullable Shape shape, DeclaredType declared, boolean inWhole, boolean isRoot)
            throws IOException, SchemaMismatchException {
        JsonToken token = json.currentToken();
        boolean whole = inWhole || shape == null || shape.isUsedWhole();
        if (shape != null && shape.needsObject() && token != JsonToken.START_OBJECT && token != JsonToken.VALUE_NULL) {
            if (whole || isRoot) {
                throw new SchemaMismatchException(
                        "The query reads fields of " + shape.path() + ", which is not an object here");
            }
            observe(shape, Traits.WITHOUT_FIELDS, 0, 0);
            skipWithoutFields(shape);
            token = JsonToken.VALUE_NULL;
        }
        switch (token) {
            case START_OBJECT -> object(shape, declared, whole);
            case START_ARRAY -> list(shape, declared.element());
            case VALUE_STRING -> {
                String text = json.getText();
                observe(shape, Traits.ofString(text, declared.kind()), 0, 0);
                if (shape != null) {
                    shape.examine(text);
                }
                string(text);
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(shape, declared.kind());
            default -> {
                observe(shape, token.isBoolean() ? Traits.BOOLEAN : 0, 0, 0);
                copy.append(token.asString());
            }
        }
    }

    /** A number or a word has no fields, so they are NULL. Objects within a list or a text have some, which NULL would hide. */
    private void skipWithoutFields(Shape shape) throws IOException, SchemaMismatchException {
        boolean hasObjects = json.hasToken(JsonToken.VALUE_STRING)
                && OBJECT_IN_TEXT.matcher(json.getText()).lookingAt();
        if (json.isExpectedStartArrayToken()) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                hasObjects |= json.isExpectedStartObjectToken();
                json.skipChildren();
            }
        }
        if (hasObjects) {
            throw new SchemaMismatchException("The query reads fields of " + shape.path()
                    + ", which is a list of objects or JSON in a string here. Read it with ->>");
        }
    }

    private void object(@Nullable Shape shape, DeclaredType declared, boolean whole)
            throws IOException, SchemaMismatchException {
        boolean isMap = whole && declared.kind() == DeclaredType.Kind.MAP;
        observe(shape, isMap ? Traits.MAP : Traits.OBJECT, 0, 0);
        int start = copy.append('{').length();
        StringJoiner others = whole && shape != null && shape.hasOtherFields() ? new StringJoiner(",", "{", "}") : null;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            Shape field = isMap ? element(shape) : field(shape, name, whole);
            if (field == null && !whole) {
                json.skipChildren();
                continue;
            }
            int end = copy.length();
            int nameStart = separate(start);
            if (field == null || isMap) {
                string(name);
                copy.append(':');
            } else {
                copy.append(field.jsonLabel());
            }
            value(field, declared.field(name), whole, false);
            if (field == null && others != null) {
                others.add(copy.substring(nameStart));
                copy.setLength(end);
            }
        }
        if (others != null) {
            separate(start);
            string(Shape.OTHER_FIELDS);
            copy.append(':').append(others);
        }
        copy.append('}');
    }

    private void list(@Nullable Shape shape, DeclaredType declared) throws IOException, SchemaMismatchException {
        observe(shape, Traits.LIST, 0, 0);
        int start = copy.append('[').length();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            separate(start);
            value(element(shape), declared, true, false);
        }
        copy.append(']');
    }

    /** Returns the position of the next item. */
    private int separate(int start) {
        if (copy.length() > start) {
            copy.append(',');
        }
        return copy.length();
    }

    private @Nullable Shape field(@Nullable Shape object, String name, boolean whole) {
        if (object == null || object.isText()) {
            return null;
        }
        if (object.hasOtherFields()) {
            return object.field(name);
        }
        Shape field = whole && place != null ? object.addField(name) : object.field(name);
        fits &= field != null || !whole;
        return field;
    }

    private @Nullable Shape element(@Nullable Shape list) {
        if (list == null || list.isText()) {
            return null;
        }
        Shape element = place == null ? list.element() : list.addElement();
        fits &= element != null;
        return element;
    }

    private void string(String text) throws SchemaMismatchException {
        copy.append('"');
        if (isPlain(text)) {
            copy.append(text); // the encoder appends each character by itself
        } else if (UnpairedSurrogates.occurIn(text)) {
            throw new SchemaMismatchException("A string has half of a UTF-16 surrogate pair");
        } else {
            JsonStringEncoder.getInstance().quoteAsString(text, copy);
        }
        copy.append('"');
    }

    /** Returns true if the text has no surrogate, and no character that JSON escapes. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ' || next == '"' || next == '\\' || Character.isSurrogate(next)) {
                return false;
            }
        }
        return true;
    }

    private void number(@Nullable Shape shape, DeclaredType.Kind declared) throws IOException {
        String text = json.getText();
        String quote = shape != null && shape.hasNumbersAsText() ? "\"" : ""; // DuckDB would print a DOUBLE
        copy.append(quote)
                .append(text.startsWith("+") ? text.substring(1) : text)
                .append(quote);
        if (declared == DeclaredType.Kind.DOUBLE || !Character.isDigit(text.charAt(text.length() - 1))) {
            observe(shape, Traits.NUMBER | Traits.FLOATING, 0, 0);
            return;
        }
        int traits = Traits.NUMBER | (declared == DeclaredType.Kind.DECIMAL ? Traits.EXACT | Traits.FRACTION : 0);
        if (json.currentToken() == JsonToken.VALUE_NUMBER_INT) {
            int digits = text.length() - (text.startsWith("-") ? 1 : 0);
            if (digits > SAFE_INTEGER_DIGITS) {
                traits |= Traits.EXACT
                        | (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER ? Traits.BEYOND_BIGINT : 0);
            }
            observe(shape, traits, digits, 0);
        } else {
            BigDecimal number = json.getDecimalValue();
            traits |= Traits.FRACTION | (number.precision() > DOUBLE_DIGITS ? Traits.EXACT : 0);
            observe(shape, traits, number.precision() - number.scale(), number.scale());
        }
    }

    private void observe(@Nullable Shape shape, int traits, int wholeDigits, int scale) {
        if (shape != null && !shape.holds(traits | Traits.PRESENT, wholeDigits, scale)) {
            if (place == null) {
                fits = false;
            } else {
                shape.widen(traits | Traits.PRESENT, wholeDigits, scale, place);
            }
        }
    }
}
