package io.millrace.sql.continuous;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.millrace.formats.schema.BoundedJsonFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A string or a number within a record.
 *
 * @param path starts with the part of the record. The elements of a list have the path of the list
 * @param text in lower case, and without the space around it
 */
record JsonLeaf(List<String> path, String text, boolean isText) {
    private static final JsonFactory JSON =
            new BoundedJsonFactory(new JsonFactoryBuilder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS));

    /** Receives a parser at each of its tokens. */
    interface TokenAction {
        void accept(JsonParser parser) throws IOException;
    }

    JsonLeaf {
        text = text.strip().toLowerCase(Locale.ROOT);
    }

    static List<JsonLeaf> allOf(@Nullable String value) {
        List<JsonLeaf> leaves = new ArrayList<>();
        forEachToken(value, parser -> {
            boolean isText = parser.hasToken(JsonToken.VALUE_STRING);
            if (isText || parser.currentToken().isNumeric()) {
                leaves.add(new JsonLeaf(path(parser.getParsingContext()), parser.getText(), isText));
            }
        });
        return leaves;
    }

    /** Returns the names of all fields as texts, because a map has data there. Each has the path of its object, or {@code value.*} at the top. */
    static List<JsonLeaf> namesOf(@Nullable String value) {
        List<JsonLeaf> names = new ArrayList<>();
        forEachToken(value, parser -> {
            if (parser.hasToken(JsonToken.FIELD_NAME)) {
                List<String> object = path(parser.getParsingContext().getParent());
                names.add(new JsonLeaf(
                        object.size() > 1 ? object : List.of(RowEncoding.VALUE, "*"), parser.getText(), true));
            }
        });
        return names;
    }

    private static List<String> path(JsonStreamContext context) {
        List<String> path = context.inRoot() ? new ArrayList<>(List.of(RowEncoding.VALUE)) : path(context.getParent());
        if (context.inObject()) {
            path.add(context.getCurrentName());
        }
        return path;
    }

    /** Text that is no JSON object or list has no tokens. */
    static void forEachToken(@Nullable String json, TokenAction action) {
        if (json == null
                || !(json.stripLeading().startsWith("{") || json.stripLeading().startsWith("["))) {
            return;
        }
        try (JsonParser parser = JSON.createParser(json)) {
            while (parser.nextToken() != null) {
                action.accept(parser);
            }
        } catch (JsonProcessingException plainText) {
            // Its tokens up to here have been examined.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The last step of the path, as {@link FieldSpellings#letters}. */
    String name() {
        return FieldSpellings.letters(path.getLast());
    }

    JsonLeaf asText() {
        return new JsonLeaf(path, text, true);
    }
}
