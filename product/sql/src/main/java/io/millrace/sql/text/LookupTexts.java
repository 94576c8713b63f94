package io.millrace.sql.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.sql.syntax.TextLookup;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the values that the lookups of a query can give: those under their names, at any depth. Safe for any thread. */
public final class LookupTexts {
    private static final JsonFactory JSON = new JsonFactory();

    private record Found(TextLookup lookup, TextContents contents) {}

    private final List<Found> all;

    public LookupTexts(List<TextLookup> lookups) {
        all = lookups.stream()
                .map(lookup -> new Found(lookup, new TextContents()))
                .toList();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public void add(@Nullable String json) {
        for (Found found : all) {
            if (json != null && json.contains('"' + found.lookup().name())) {
                collect(json, "", found);
            }
        }
    }

    /** Also reads the JSON within strings. Returns false if the text is not JSON. */
    private static boolean collect(String json, String outerName, Found found) {
        try (JsonParser parser = JSON.createParser(json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING || token.isNumeric()) {
                    String name = name(parser.getParsingContext(), outerName);
                    String text = parser.getText();
                    boolean isJson = (text.startsWith("{") || text.startsWith("[")) && collect(text, name, found);
                    if (!isJson && name.equals(found.lookup().name())) {
                        found.contents().add(text);
                    }
                }
            }
            return true;
        } catch (IOException plainText) {
            return false;
        }
    }

    private static String name(JsonStreamContext place, String outerName) {
        if (place.inRoot()) {
            return outerName;
        }
        return place.inObject() ? place.getCurrentName() : name(place.getParent(), outerName);
    }

    public Stream<ComparedField> fields(String topic) {
        return all.stream()
                .map(found -> new ComparedField(topic, found.lookup().text(), true, found.contents(), "", false));
    }
}
