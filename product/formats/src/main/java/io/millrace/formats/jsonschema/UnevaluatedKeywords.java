package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces {@code unevaluatedProperties} and {@code unevaluatedItems} by {@code additionalProperties} and {@code items}, whose changes can be
 * judged. That is possible where all valid values have the same fields or items evaluated.
 */
final class UnevaluatedKeywords {
    private static final String FIELDS = "unevaluatedProperties";
    private static final String ITEMS = "unevaluatedItems";
    private static final List<String> NAMING = List.of("properties", "patternProperties");
    private static final int STEPS_PER_ADDED_NODE = 10;

    private final ObjectNode owner;
    private final StepBudget budget;
    /** The subschemas that every valid value matches, with the owner first. */
    private final List<JsonNode> certain;
    /** The same with the branches and conditions. */
    private final List<JsonNode> possible = new ArrayList<>();

    private UnevaluatedKeywords(ObjectNode owner, LinkedSchema schema, StepBudget budget) {
        this.owner = owner;
        this.budget = budget;
        this.certain = schema.flatten(List.of(owner));
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        possible.add(owner);
        for (int i = 0; i < possible.size(); i++) {
            List<JsonNode> inner = new ArrayList<>(LinkedSchema.inPlace(possible.get(i)));
            inner.addAll(schema.conjuncts(possible.get(i)));
            budget.charge(1L + inner.size());
            inner.stream().filter(seen::add).forEach(possible::add);
        }
    }

    /** Returns a copy that accepts the same values. */
    static LinkedSchema simplified(LinkedSchema schema, StepBudget budget) {
        var copy = new LinkedSchema(
                schema.targets().stream().<JsonNode>map(JsonNode::deepCopy).toList(), schema.patterns(), schema.size());
        copy.targets().forEach(target -> simplify(target, copy, budget));
        return copy;
    }

    private static void simplify(JsonNode node, LinkedSchema schema, StepBudget budget) {
        node.forEachEntry((keyword, value) -> {
            if (value.isArray() || NAMING.contains(keyword) || keyword.startsWith("dependent")) {
                value.forEach(inner -> simplify(inner, schema, budget));
            } else {
                simplify(value, schema, budget);
            }
        });
        if (node instanceof ObjectNode object && (object.has(FIELDS) || object.has(ITEMS))) {
            var keywords = new UnevaluatedKeywords(object, schema, budget);
            keywords.simplifyFields();
            keywords.simplifyItems();
        }
    }

    private void simplifyFields() {
        if (evaluatesAll(certain, "additionalProperties", FIELDS)) {
            owner.remove(FIELDS);
        } else if (owner.has(FIELDS)
                && !evaluatesAll(possible, "additionalProperties", FIELDS)
                && NAMING.stream().allMatch(keyword -> names(certain, keyword).equals(names(possible, keyword)))) {
            for (String keyword : NAMING) {
                for (String name : names(certain, keyword)) {
                    budget.charge(STEPS_PER_ADDED_NODE);
                    owner.withObjectProperty(keyword).putIfAbsent(name, BooleanNode.TRUE);
                }
            }
            owner.set("additionalProperties", owner.remove(FIELDS));
        }
    }

    private void simplifyItems() {
        int length = tupleLength(certain);
        if (evaluatesAll(certain, "items", ITEMS)) {
            owner.remove(ITEMS);
        } else if (owner.has(ITEMS)
                && !evaluatesAll(possible, "items", ITEMS)
                && possible.stream().noneMatch(part -> part.has("contains"))
                && length == tupleLength(possible)) {
            while (owner.path("prefixItems").size() < length) {
                budget.charge(STEPS_PER_ADDED_NODE);
                owner.withArrayProperty("prefixItems").add(true);
            }
            owner.set("items", owner.remove(ITEMS));
        }
    }

    private static boolean evaluatesAll(List<JsonNode> parts, String rest, String unevaluated) {
        return parts.stream().anyMatch(part -> part.has(rest))
                || parts.stream().skip(1).anyMatch(part -> part.has(unevaluated));
    }

    private Set<String> names(List<JsonNode> parts, String keyword) {
        Set<String> names = new LinkedHashSet<>();
        for (JsonNode part : parts) {
            budget.charge(part.path(keyword).size());
            part.path(keyword).fieldNames().forEachRemaining(names::add);
        }
        return names;
    }

    private static int tupleLength(List<JsonNode> parts) {
        return parts.stream()
                .mapToInt(part -> part.path("prefixItems").size())
                .max()
                .orElse(0);
    }
}
