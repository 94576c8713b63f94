package io.millrace.sql.edit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Merges three versions of a value: the source as the record has it, the same as DuckDB prints it, and the result of the query. Where the last two are
 * equal, the query has changed nothing, and the source counts. So nothing of the source reappears that the query has replaced or removed.
 */
public final class UnchangedFields {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();
    private static final Value NULL = new Scalar("null");

    private sealed interface Value {}

    /** @param json keeps the digits of a number */
    private record Scalar(String json) implements Value {}

    private record Items(List<Value> items) implements Value {}

    private record Fields(Map<String, Value> fields) implements Value {}

    private final ValueEdit edit;

    private UnchangedFields(ValueEdit edit) {
        this.edit = edit;
    }

    /**
     * Returns the result with the unchanged parts of the source.
     *
     * @param printed the part of the source that the edit names, as DuckDB prints it
     */
    public static String restore(ValueEdit edit, String result, String printed, String source) {
        if (source.contains(printed) && !printed.contains("null")) {
            return result; // the types have lost nothing
        }
        Value part = parse(source);
        for (String step : edit.path()) {
            part = part instanceof Fields(Map<String, Value> fields) ? fields.get(step) : null;
        }
        Value output = parse(result);
        var merger = new UnchangedFields(edit);
        Value original = Objects.requireNonNullElse(part, NULL);
        if (edit.field() == null) {
            Value merged = merger.merge(output, parse(printed), original, edit.path());
            output = merged.equals(NULL) ? output : merged;
        } else if (output instanceof Fields(Map<String, Value> fields)) {
            fields.computeIfPresent(
                    edit.field(), (_, column) -> merger.merge(column, parse(printed), original, edit.path()));
        }
        return write(output, new StringBuilder(result.length())).toString();
    }

    private Value merge(Value result, Value printed, Value source, List<String> path) {
        if (result.equals(printed)) {
            return source;
        }
        if (source.equals(NULL) && result instanceof Fields && (edit.updated().contains(path) || isEmpty(result))) {
            return NULL; // struct_update makes an object of NULL
        }
        if (result instanceof Fields(var after)
                && printed instanceof Fields(var before)
                && source instanceof Fields(var own)) {
            return mergeFields(after, before, own, path);
        }
        if (result instanceof Items(var after)
                && printed instanceof Items(var before)
                && source instanceof Items(var own)
                && before.size() == own.size()) {
            return mergeItems(after, before, own, path);
        }
        return result;
    }

    private Value mergeFields(
            Map<String, Value> result, Map<String, Value> printed, Map<String, Value> source, List<String> path) {
        Map<String, Value> merged = new LinkedHashMap<>();
        Map<String, Value> rest = new LinkedHashMap<>(result);
        source.forEach((name, original) -> {
            String label = printed.containsKey(name) ? name : label(name, printed, source);
            Value before = label == null ? null : printed.get(label);
            Value after = before == null ? null : rest.remove(label);
            if (before != null && after != null) {
                merged.put(name, merge(after, before, original, append(path, name)));
            }
        });
        rest.forEach((name, added) -> {
            if (!printed.containsKey(name) || !isEmpty(added)) {
                merged.put(name, added);
            }
        });
        return new Fields(merged);
    }

    /** A STRUCT cannot have both id and ID, so one of them has got a number. */
    private static @Nullable String label(String name, Map<String, Value> printed, Map<String, Value> source) {
        Pattern numbered = Pattern.compile(Pattern.quote(name) + "_\\d+");
        return printed.keySet().stream()
                .filter(label ->
                        !source.containsKey(label) && numbered.matcher(label).matches())
                .findFirst()
                .orElse(null);
    }

    /** If the query has added or removed items, it matches equal ones, or else those that differ only in the fields that it sets. */
    private Value mergeItems(List<Value> result, List<Value> printed, List<Value> source, List<String> path) {
        boolean isAligned = result.size() == printed.size();
        ListMultimap<Value, Integer> equal = LinkedListMultimap.create();
        ListMultimap<Value, Integer> alike = LinkedListMultimap.create();
        for (int i = 0; i < printed.size() && !isAligned; i++) {
            equal.put(printed.get(i), i);
            alike.put(withoutAssigned(printed.get(i)), i);
        }
        List<Value> merged = new ArrayList<>();
        for (Value item : result) {
            int index = isAligned
                    ? merged.size()
                    : next(equal.containsKey(item) ? equal.get(item) : alike.get(withoutAssigned(item)));
            merged.add(
                    index < 0
                            ? item
                            : merge(item, printed.get(index), source.get(index), append(path, ValueEdit.ITEM)));
        }
        return new Items(merged);
    }

    /** Takes the first of the matching items. The last one stays, for copies of it. */
    private static int next(List<Integer> indexes) {
        if (indexes.isEmpty()) {
            return -1;
        }
        return indexes.size() == 1 ? indexes.getFirst() : indexes.removeFirst();
    }

    private Value withoutAssigned(Value item) {
        return item instanceof Fields(Map<String, Value> fields)
                ? new Fields(Maps.filterKeys(fields, name -> !edit.assigned().contains(name)))
                : item;
    }

    private static List<String> append(List<String> path, String step) {
        return ImmutableList.<String>builderWithExpectedSize(path.size() + 1)
                .addAll(path)
                .add(step)
                .build();
    }

    /** Returns true for null, and for an object that has only such fields, but at least one. */
    private static boolean isEmpty(Value value) {
        return value instanceof Fields(Map<String, Value> fields)
                ? !fields.isEmpty() && fields.values().stream().allMatch(UnchangedFields::isEmpty)
                : value.equals(NULL);
    }

    private static Value parse(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            return read(parser);
        } catch (IOException e) {
            throw new IllegalArgumentException("A decoded value is not JSON", e);
        }
    }

    /** Of two equal names the first counts, as in SQL. The second could be an unmasked copy. */
    private static Value read(JsonParser parser) throws IOException {
        if (parser.isExpectedStartObjectToken()) {
            Map<String, Value> fields = new LinkedHashMap<>();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                fields.putIfAbsent(name, read(parser));
            }
            return new Fields(fields);
        }
        if (parser.isExpectedStartArrayToken()) {
            List<Value> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(read(parser));
            }
            return new Items(items);
        }
        String text = parser.getText();
        boolean isText = parser.hasToken(JsonToken.VALUE_STRING) || text.equals("NaN") || text.endsWith("Infinity");
        return new Scalar(isText ? quote(text, new StringBuilder()).toString() : text);
    }

    private static StringBuilder write(Value value, StringBuilder json) {
        int start = json.length() + 1;
        switch (value) {
            case Scalar(String text) -> json.append(text);
            case Items(List<Value> items) -> {
                json.append('[');
                items.forEach(item -> write(item, json.append(json.length() > start ? "," : "")));
                json.append(']');
            }
            case Fields(Map<String, Value> fields) -> {
                json.append('{');
                fields.forEach((name, field) -> write(
                        field,
                        quote(name, json.append(json.length() > start ? "," : ""))
                                .append(':')));
                json.append('}');
            }
        }
        return json;
    }

    private static StringBuilder quote(String text, StringBuilder json) {
        JsonStringEncoder.getInstance().quoteAsString(text, json.append('"'));
        return json.append('"');
    }
}
