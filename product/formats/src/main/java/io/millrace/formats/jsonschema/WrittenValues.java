package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values that a writer may put in one place: those of certain kinds that match all of some subschemas.
 *
 * @param parts subschemas of the writer, with their conjuncts
 * @param decided the {@code anyOf} and {@code oneOf} arrays of which one branch is among the parts
 */
record WrittenValues(List<JsonNode> parts, Set<JsonKind> kinds, List<JsonNode> decided) {
    static final WrittenValues ANY = new WrittenValues(List.of(), EnumSet.allOf(JsonKind.class), List.of());

    /** The values that also match these subschemas. */
    WrittenValues and(List<JsonNode> subschemas, LinkedSchema writer) {
        List<JsonNode> all = writer.flatten(
                Stream.concat(parts.stream(), subschemas.stream()).toList());
        Set<JsonKind> left = EnumSet.noneOf(JsonKind.class);
        left.addAll(kinds);
        for (JsonNode part : all) {
            left.retainAll(part.equals(BooleanNode.FALSE) ? Set.<JsonKind>of() : JsonKind.ofType(part.path("type")));
        }
        return new WrittenValues(all.stream().filter(WrittenValues::restricts).toList(), left, decided);
    }

    /** The target of a reference is a part of its own. */
    private static boolean restricts(JsonNode part) {
        return part.equals(BooleanNode.FALSE) || part.size() > (part.has("$ref") ? 1 : 0);
    }

    /** The values that these objects may have in a field. */
    WrittenValues field(String name, LinkedSchema writer, StepBudget budget) {
        WrittenValues values = ANY.and(
                parts.stream()
                        .flatMap(part -> writer.fieldSchemas(part, name, budget).stream())
                        .toList(),
                writer);
        budget.charge(values.parts.size());
        return values;
    }

    /** The values that are also among those of another schema. The references of the result cannot be followed. */
    WrittenValues sharedWith(WrittenValues other) {
        return new WrittenValues(
                Stream.concat(parts.stream(), other.parts.stream()).toList(),
                kinds.stream().filter(other.kinds::contains).collect(Collectors.toSet()),
                List.of());
    }

    WrittenValues only(JsonKind kind) {
        return new WrittenValues(parts, EnumSet.of(kind), decided);
    }

    WrittenValues choose(JsonNode combination, JsonNode branch, LinkedSchema writer) {
        List<JsonNode> more =
                Stream.concat(decided.stream(), Stream.of(combination)).toList();
        return new WrittenValues(parts, kinds, more).and(List.of(branch), writer);
    }

    List<JsonNode> combinations() {
        return Stream.concat(all("oneOf").stream(), all("anyOf").stream()).toList();
    }

    Optional<JsonNode> undecidedCombination() {
        Set<JsonNode> done = Collections.newSetFromMap(new IdentityHashMap<>());
        done.addAll(decided);
        return combinations().stream()
                .filter(combination -> !done.contains(combination))
                .findFirst();
    }

    /** The values of a keyword in the parts that have it. */
    List<JsonNode> all(String keyword) {
        return parts.stream()
                .filter(part -> part.has(keyword))
                .map(part -> part.path(keyword))
                .toList();
    }

    /** The fields that are required or have a subschema. */
    Set<String> declared() {
        Set<String> declared = new HashSet<>(required());
        all("properties").forEach(fields -> fields.fieldNames().forEachRemaining(declared::add));
        return declared;
    }

    Set<String> required() {
        return all("required").stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::textValue)
                .collect(Collectors.toSet());
    }

    /** The {@code properties} of a part that allows no other fields. */
    Optional<JsonNode> closedProperties() {
        return parts.stream()
                .filter(part -> part.path("additionalProperties").equals(BooleanNode.FALSE)
                        && part.path("patternProperties").isEmpty())
                .map(part -> part.path("properties"))
                .min(Comparator.comparingInt(JsonNode::size));
    }

    /** The greatest length of arrays, by {@code maxItems} or the end of a closed tuple. */
    int itemsMax() {
        Stream<Integer> tuples = parts.stream()
                .filter(part -> part.path("items").equals(BooleanNode.FALSE))
                .map(part -> part.path("prefixItems").size());
        return Stream.concat(tuples, all("maxItems").stream().map(JsonNode::intValue))
                .reduce(Integer.MAX_VALUE, Math::min);
    }

    /** The {@link JsonValues#key keys} of the possible values, if they can be listed. Other keywords may exclude some of them. */
    Optional<List<String>> listed() {
        if (EnumSet.of(JsonKind.NULL, JsonKind.BOOLEAN).containsAll(kinds)) {
            return Optional.of(List.of("null", "true", "false"));
        }
        return all("enum").stream()
                .min(Comparator.comparingInt(JsonNode::size))
                .map(keys -> keys.valueStream().map(JsonNode::textValue).toList());
    }
}
