package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A schema with its references as one graph. The nodes have the keywords of draft 2020-12, with these differences: {@code $ref} is an index
 * into the targets, {@code enum} lists the {@link JsonValues#key keys} of its values and replaces {@code const}, {@code default} is true,
 * and {@code title} is the meaning of a logical type of Connect.
 *
 * @param targets the main schema, and then the targets of references
 * @param size the number of subschemas
 */
record LinkedSchema(List<JsonNode> targets, Map<String, BoundedPattern> patterns, int size) {
    JsonNode root() {
        return targets.getFirst();
    }

    BoundedPattern pattern(String source) {
        return Objects.requireNonNull(patterns.get(source));
    }

    /** The subschemas that a value has to match besides the keywords of this one. */
    List<JsonNode> conjuncts(JsonNode schema) {
        List<JsonNode> conjuncts = new ArrayList<>();
        if (schema.has("$ref")) {
            conjuncts.add(targets.get(schema.path("$ref").intValue()));
        }
        schema.path("allOf").forEach(conjuncts::add);
        return conjuncts;
    }

    /** The schemas with all their direct and indirect conjuncts, each once. */
    List<JsonNode> flatten(List<JsonNode> schemas) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<JsonNode> parts = new ArrayList<>();
        Deque<JsonNode> pending = new ArrayDeque<>(schemas);
        while (!pending.isEmpty()) {
            JsonNode part = pending.remove();
            if (seen.add(part)) {
                parts.add(part);
                pending.addAll(conjuncts(part));
            }
        }
        return parts;
    }

    /** The subschemas that the keywords of an object give one of its fields. */
    List<JsonNode> fieldSchemas(JsonNode object, String name, StepBudget budget) {
        budget.charge(2);
        List<JsonNode> found = new ArrayList<>();
        if (object.path("properties").has(name)) {
            found.add(object.path("properties").path(name));
        }
        object.path("patternProperties").forEachEntry((pattern, subschema) -> {
            if (pattern(pattern).isFoundIn(name, budget)) {
                found.add(subschema);
            }
        });
        return found.isEmpty() && object.has("additionalProperties")
                ? List.of(object.path("additionalProperties"))
                : found;
    }

    /** The subschemas that apply to the same value as the schema, except for the target of its reference. */
    static List<JsonNode> inPlace(JsonNode schema) {
        return Stream.concat(
                        Stream.of("not", "if", "then", "else")
                                .filter(schema::has)
                                .map(schema::path),
                        Stream.of("allOf", "anyOf", "oneOf", "dependentSchemas")
                                .flatMap(keyword -> schema.path(keyword).valueStream()))
                .toList();
    }

    /** Rejects references that lead back to themselves without entering a field or an item, and long chains of them. */
    void checkChains(List<String> targetNames) throws InvalidSchemaException {
        int[] heights = new int[targets.size()];
        for (int i = 0; i < heights.length; i++) {
            if (heights[i] == 0) {
                heights[i] = height(targets.get(i), 0, targetNames.get(i), targetNames, heights);
            }
        }
    }

    private int height(JsonNode schema, int depth, String lastName, List<String> names, int[] heights)
            throws InvalidSchemaException {
        int height = 0;
        if (depth <= SchemaLimits.DEPTH_MAX) {
            for (JsonNode inner : inPlace(schema)) {
                height = Math.max(height, height(inner, depth + 1, lastName, names, heights));
            }
            if (schema.has("$ref")) {
                int index = schema.path("$ref").intValue();
                if (heights[index] < 0) {
                    throw new InvalidSchemaException("The $ref \"" + SchemaJson.excerpt(names.get(index))
                            + "\" leads back to itself without entering a field or an item");
                }
                if (heights[index] == 0) {
                    heights[index] = -1;
                    heights[index] = height(targets.get(index), depth + 1, names.get(index), names, heights);
                }
                height = Math.max(height, heights[index]);
            }
        }
        if (depth + height > SchemaLimits.DEPTH_MAX) {
            throw new InvalidSchemaException("References and combinations are nested more than "
                    + SchemaLimits.DEPTH_MAX + " levels deep at \"" + SchemaJson.excerpt(lastName) + "\"");
        }
        return height + 1;
    }

    Map<String, FieldKind> fieldKinds() {
        IdentityHashMap<JsonNode, Set<JsonKind>> known = new IdentityHashMap<>();
        Map<String, FieldKind> fields = new LinkedHashMap<>();
        for (JsonNode part : flatten(List.of(root()))) {
            part.path("properties")
                    .forEachEntry((name, schema) -> fields.putIfAbsent(name, fieldKind(kinds(schema, known))));
        }
        return fields;
    }

    private Set<JsonKind> kinds(JsonNode schema, IdentityHashMap<JsonNode, Set<JsonKind>> known) {
        Set<JsonKind> cached = known.get(schema);
        if (cached != null) {
            return cached;
        }
        Set<JsonKind> kinds = JsonKind.ofType(schema.path("type"));
        conjuncts(schema).forEach(conjunct -> kinds.retainAll(kinds(conjunct, known)));
        for (String keyword : List.of("anyOf", "oneOf", "enum")) {
            if (schema.has(keyword)) {
                Set<JsonKind> possible = EnumSet.noneOf(JsonKind.class);
                for (JsonNode choice : schema.path(keyword)) {
                    possible.addAll(
                            choice.isTextual()
                                    ? Set.of(JsonKind.ofValue(JsonValues.readAgain(choice.textValue())))
                                    : kinds(choice, known));
                }
                kinds.retainAll(possible);
            }
        }
        known.put(schema, kinds);
        return kinds;
    }

    private static FieldKind fieldKind(Set<JsonKind> kinds) {
        Set<FieldKind.Type> types = kinds.stream()
                .filter(kind -> kind != JsonKind.NULL)
                .map(kind -> switch (kind) {
                    case BOOLEAN -> FieldKind.Type.BOOLEAN;
                    case INTEGER -> FieldKind.Type.INTEGER;
                    case FRACTION -> FieldKind.Type.NUMBER;
                    case STRING -> FieldKind.Type.TEXT;
                    default -> FieldKind.Type.JSON;
                })
                .collect(Collectors.toSet());
        return FieldKind.of(types, kinds.contains(JsonKind.NULL));
    }
}
