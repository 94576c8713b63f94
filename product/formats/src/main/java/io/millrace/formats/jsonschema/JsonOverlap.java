package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds branches that may match the same value. Types, enums, bounds and required fields can show that two do not. */
final class JsonOverlap {
    /** A field that tells branches apart is near the top, and recursive schemas have no end. */
    private static final int DEPTH_MAX = 3;

    private final LinkedSchema schema;
    private final StepBudget budget;
    private final IdentityHashMap<JsonNode, Map<Set<JsonKind>, Optional<String>>> known = new IdentityHashMap<>();

    JsonOverlap(LinkedSchema schema, StepBudget budget) {
        this.schema = schema;
        this.budget = budget;
    }

    /** The numbers of the first two branches that may share a value of these kinds, such as "1 and 3". */
    Optional<String> find(JsonNode branches, Set<JsonKind> kinds) {
        return known.computeIfAbsent(branches, _ -> new HashMap<>())
                .computeIfAbsent(kinds, _ -> search(branches, kinds));
    }

    private Optional<String> search(JsonNode branches, Set<JsonKind> kinds) {
        var values = new WrittenValues(List.of(), kinds, List.of());
        for (int second = 1; second < branches.size(); second++) {
            for (int first = 0; first < second; first++) {
                if (!isEmpty(values.and(List.of(branches.get(first), branches.get(second)), schema), 0)) {
                    return Optional.of((first + 1) + " and " + (second + 1));
                }
            }
        }
        return Optional.empty();
    }

    private boolean isEmpty(WrittenValues values, int depth) {
        budget.charge(1L + values.parts().size());
        return lacksCommonConstant(values)
                || values.kinds().stream()
                        .allMatch(kind -> JsonBoundRules.excludeAll(values.parts(), kind)
                                || (kind == JsonKind.OBJECT
                                        && depth < DEPTH_MAX
                                        && requiresImpossibleField(values, depth)));
    }

    private boolean lacksCommonConstant(WrittenValues values) {
        List<JsonNode> enums = values.all("enum");
        if (enums.isEmpty()) {
            return false;
        }
        Set<String> common = new HashSet<>(keys(enums.getFirst()));
        enums.forEach(listed -> common.retainAll(keys(listed)));
        budget.charge(common.stream().mapToLong(String::length).sum());
        return common.stream().noneMatch(key -> values.kinds().contains(JsonKind.ofValue(JsonValues.readAgain(key))));
    }

    private Set<String> keys(JsonNode listed) {
        budget.charge(listed.size());
        return listed.valueStream().map(JsonNode::textValue).collect(Collectors.toSet());
    }

    private boolean requiresImpossibleField(WrittenValues objects, int depth) {
        return objects.all("required").stream()
                .flatMap(JsonNode::valueStream)
                .anyMatch(name -> isEmpty(objects.field(name.textValue(), schema, budget), depth + 1));
    }
}
