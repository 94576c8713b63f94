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
 * A string, a number, a boolean or the name of a field within a record.
 *
 * @param path starts with the part of the record. The elements of a list have the path of the list
 * @param text in lower case, and without the space around it
 */
record JsonLeaf(List<String> path, String text, Kind kind) {
    enum Kind {
        TEXT,
        NUMBER_OR_BOOLEAN,
        /** The name of the field at the path. A map has data there. */
        NAME,
        /** A part of the record that a star copies, or a field in it. */
        COPIED
    }

    private static final JsonFactory JSON =
            new BoundedJsonFactory(new JsonFactoryBuilder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS));

    /** Receives a parser at each of its tokens. */
    interface TokenAction {
        void accept(JsonParser parser) throws IOException;
    }

    JsonLeaf {
        text = text.strip().toLowerCase(Locale.ROOT);
    }

    /** Leaves out NULL and empty strings, which reveal nothing. */
    static List<JsonLeaf> allOf(String part, @Nullable String json) {
        List<JsonLeaf> leaves = new ArrayList<>();
        forEachToken(json, parser -> {
            JsonToken token = parser.currentToken();
            boolean isName = token == JsonToken.FIELD_NAME;
            if ((isName || (token.isScalarValue() && token != JsonToken.VALUE_NULL))
                    && !parser.getText().isBlank()) {
                Kind kind = isName ? Kind.NAME : token == JsonToken.VALUE_STRING ? Kind.TEXT : Kind.NUMBER_OR_BOOLEAN;
                leaves.add(new JsonLeaf(path(List.of(part), parser.getParsingContext()), parser.getText(), kind));
            }
        });
        return leaves;
    }

    /** @param root the path of the whole JSON text */
    static List<String> path(List<String> root, JsonStreamContext context) {
        List<String> path = context.inRoot() ? new ArrayList<>(root) : path(root, context.getParent());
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
}
