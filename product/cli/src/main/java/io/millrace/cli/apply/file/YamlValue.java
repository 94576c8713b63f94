package io.millrace.cli.apply.file;

import io.millrace.insight.change.AclText;
import io.millrace.metadata.config.SimilarKeys;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A text, list or mapping in a file. Its methods throw {@link InvalidEntryException} if it is not what they read.
 *
 * @param place file and line
 * @param name the key under which it stands
 * @param scalar null for a list, a mapping or a missing value
 * @param weight the number of values in it, with those that aliases repeat
 */
record YamlValue(
        String place,
        String name,
        @Nullable String scalar,
        @Nullable List<YamlValue> list,
        @Nullable Map<String, YamlValue> mapping,
        long weight) {
    YamlValue at(String otherPlace, String otherName) {
        return new YamlValue(otherPlace, otherName, scalar, list, mapping, weight);
    }

    boolean isNull() {
        return scalar == null && list == null && mapping == null;
    }

    InvalidEntryException error(String message) {
        return new InvalidEntryException(place, message, null);
    }

    InvalidEntryException invalid(String valid) {
        return error("Invalid value '" + text() + "' for " + name + ". Write " + valid + '.');
    }

    String text() {
        if (scalar == null) {
            throw error(
                    isNull()
                            ? name
                                    + " has no value. Write one, or remove the line. Empty text and the word null need quotes."
                            : name
                                    + " must be text, not a list or mapping. Text that starts with [ or { needs quotes.");
        }
        return scalar;
    }

    /** Text that names something. */
    String word() {
        if (text().isBlank()) {
            throw error(name + " is empty. Write a name.");
        }
        return text();
    }

    /** Text, or a list that stands for its items with commas between them. */
    String joined() {
        return list == null ? text() : items().stream().map(YamlValue::text).collect(Collectors.joining(","));
    }

    int positive(int max) {
        String text = text().strip();
        if (!text.matches("[1-9]\\d{0,9}") || Long.parseLong(text) > max) {
            throw invalid("a whole number from 1 to " + max);
        }
        return Integer.parseInt(text);
    }

    void requireTrue() {
        if (!text().equalsIgnoreCase("true")) {
            throw invalid("true, or remove the line");
        }
    }

    /** Also reads Kafka's spellings, such as DESCRIBE_CONFIGS and DescribeConfigs. */
    <E extends Enum<E>> E choice(List<E> choices) {
        String word = text().strip().replaceAll("[-_]", "");
        return choices.stream()
                .filter(choice -> choice.name().replace("_", "").equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() ->
                        invalid("one of: " + choices.stream().map(AclText::word).collect(Collectors.joining(", "))));
    }

    List<YamlValue> items() {
        if (list == null && !isNull()) {
            throw error(name + " must be a list. Start each item with '- '.");
        }
        return list == null
                ? List.of()
                : list.stream().map(item -> item.at(item.place, name)).toList();
    }

    /** A list, or a single text instead. */
    List<YamlValue> anyNumber() {
        return list == null ? List.of(this) : items();
    }

    List<YamlValue> oneOrMore() {
        List<YamlValue> all = anyNumber();
        if (all.isEmpty()) {
            throw error(name + " is an empty list. Add an item.");
        }
        return all;
    }

    Collection<YamlValue> entries() {
        if (mapping == null && !isNull()) {
            throw error(name + " must be a mapping, with lines such as 'NAME: ...'"
                    + (list == null ? "." : " and without '- '."));
        }
        return mapping == null ? List.of() : mapping.values();
    }

    /** Returns this mapping, if it has no other fields than those of the shape. A file can also have any that start with x-. */
    YamlValue as(FileShape shape) {
        return withOnly(shape.fields(), shape == FileShape.FILE);
    }

    /** Returns this mapping, if it has no other fields than these. */
    YamlValue withOnly(List<String> fields) {
        return withOnly(fields, false);
    }

    private YamlValue withOnly(List<String> fields, boolean allowsAnchors) {
        for (YamlValue entry : entries()) {
            boolean isForAnchors = allowsAnchors && entry.name.startsWith("x-");
            if (!isForAnchors && !fields.contains(entry.name)) {
                throw entry.error("Unknown field '" + entry.name + "'. "
                        + SimilarKeys.nearest(entry.name, fields.stream())
                                .map(field -> "Did you mean " + field + '?')
                                .orElse("The fields here are: " + String.join(", ", fields) + '.'));
            }
        }
        return this;
    }

    Optional<YamlValue> find(String field) {
        return Optional.ofNullable(mapping == null ? null : mapping.get(field));
    }

    YamlValue require(String field) {
        return find(field).orElseThrow(() -> error("The field '" + field + "' is missing. Add it."));
    }

    Collection<YamlValue> entriesOf(String field) {
        return find(field).map(YamlValue::entries).orElse(List.of());
    }

    List<YamlValue> itemsOf(String field) {
        return find(field).map(YamlValue::items).orElse(List.of());
    }

    /** Refuses a mapping that has a field together with one of the others. */
    void exclude(String field, String... others) {
        for (String other : others) {
            if (find(field).isPresent() && find(other).isPresent()) {
                throw require(other)
                        .error("'" + other + "' cannot be combined with '" + field + "'. Remove one of them.");
            }
        }
    }
}
