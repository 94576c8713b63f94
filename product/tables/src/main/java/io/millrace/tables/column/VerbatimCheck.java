package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.formats.ByteText;
import io.millrace.formats.schema.BoundedJsonFactory;
import java.io.IOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.apache.iceberg.types.Type;

/**
 * Finds the JSON objects that DuckDB can read as they are, which saves building a tree and writing it again. It only has to be sure if it says
 * yes: {@link RowEncoder} decides about all others. For one thread.
 */
final class VerbatimCheck {
    private static final JsonFactory JSON = new BoundedJsonFactory();
    private static final int EXACT_DIGITS_MAX = 15;
    private static final int LONG_DIGITS_MAX = 18;
    private static final int FRACTION_CHARS_MAX = 30;

    private long objects;

    boolean fits(ColumnTree row, byte[] json) {
        if (json.length < 2 || json[0] != '{' || json[1] != '"' || !isOnePlainLine(json)) {
            return false;
        }
        try (JsonParser parser = JSON.createParser(json)) {
            return fits(row, parser.nextToken(), parser) && parser.nextToken() == null;
        } catch (IOException malformed) {
            return false;
        }
    }

    /** An escaped surrogate may lack its partner. */
    private static boolean isOnePlainLine(byte[] json) {
        boolean isAscii = true;
        for (int i = 0; i < json.length; i++) {
            byte next = json[i];
            if (next < ' ') {
                if (next >= 0) {
                    return false;
                }
                isAscii = false;
            } else if (next == '\\' && i + 2 < json.length && json[i + 1] == 'u' && (json[i + 2] | ' ') == 'd') {
                return false;
            }
        }
        return isAscii || ByteText.isUtf8(json);
    }

    private boolean fits(ColumnTree column, JsonToken token, JsonParser parser) throws IOException {
        Type.TypeID type = column.type.typeId();
        return switch (token) {
            case VALUE_NULL -> true;
            case VALUE_STRING -> type == Type.TypeID.STRING;
            case VALUE_TRUE, VALUE_FALSE -> type == Type.TypeID.BOOLEAN;
            case VALUE_NUMBER_INT ->
                type == Type.TypeID.LONG
                        ? parser.getTextLength() <= LONG_DIGITS_MAX
                                || parser.getNumberType() == JsonParser.NumberType.LONG
                        : type == Type.TypeID.DOUBLE && parser.getTextLength() <= EXACT_DIGITS_MAX;
            case VALUE_NUMBER_FLOAT -> type == Type.TypeID.DOUBLE && isPlainFraction(parser);
            case START_ARRAY -> type == Type.TypeID.LIST && elementsFit(column.element(), parser);
            case START_OBJECT ->
                type == Type.TypeID.STRUCT
                        ? fieldsFit(column, parser)
                        : type == Type.TypeID.MAP && entriesFit(column.element(), parser);
            default -> false;
        };
    }

    private static boolean isPlainFraction(JsonParser parser) throws IOException {
        char[] chars = parser.getTextCharacters();
        int start = parser.getTextOffset();
        int length = parser.getTextLength();
        for (int i = start; i < start + length; i++) {
            if (chars[i] > '9') {
                return false;
            }
        }
        return length <= FRACTION_CHARS_MAX;
    }

    private boolean elementsFit(ColumnTree element, JsonParser parser) throws IOException {
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            if (!fits(element, token, parser)) {
                return false;
            }
        }
        return true;
    }

    private boolean entriesFit(ColumnTree value, JsonParser parser) throws IOException {
        Set<String> names = new HashSet<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (!names.add(name) || !fits(value, parser.nextToken(), parser)) {
                return false;
            }
        }
        return true;
    }

    /** DuckDB refuses a repeated name, and skips an unknown one. */
    private boolean fieldsFit(ColumnTree struct, JsonParser parser) throws IOException {
        long object = ++objects;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            ColumnTree field = struct.fields.get(name);
            JsonToken token = parser.nextToken();
            if (field == null) {
                if (token != JsonToken.VALUE_NULL || struct.lowerCaseNames.contains(name.toLowerCase(Locale.ROOT))) {
                    return false;
                }
            } else if (field.seenIn == object || !field.name.equals(name) || !fits(field, token, parser)) {
                return false;
            } else {
                field.seenIn = object;
            }
        }
        return true;
    }
}
