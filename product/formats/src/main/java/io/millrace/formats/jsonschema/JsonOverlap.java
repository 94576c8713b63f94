package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds branches that may match the same value. Types, enums, bounds and required fields can show that two do not. */
final class JsonOverlap {
    /** A field that tells branches apart is near the top, and recursive schemas have no end. */
    static final int DEPTH_MAX = 3;

    private static final List<String> UNJUDGED = List.of("not", "if", "contains");

    private final LinkedSchema schema;
    private final LinkedSchema writer;
    private final StepBudget budget;
    private final IdentityHashMap<JsonNode, Map<Set<JsonKind>, Optional<String>>> known = new IdentityHashMap<>();

    JsonOverlap(LinkedSchema schema, LinkedSchema writer, StepBudget budget) {
        this.writer = writer;
        this.schema = schema;
        this.budget = budget;
    }

    /** The numbers of the first two branches that may share a value of these kinds, such as "1 and 3". */
    Optional<String> find(JsonNode branches, Set<JsonKind> kinds) {
        return known.computeIfAbsent(branches, _ -> new HashMap<>())
                .computeIfAbsent(
                        kinds, _ -> search(branches, kinds, _ -> false, values -> isEmpty(values, 0), _ -> false));
    }

    /**
     * The same for the usual records of a writer: objects that have some of its declared fields, and no others. Without that restriction,
     * an open object could never become one of several event types, which Confluent's registry allows.
     */
    Optional<String> findLikely(JsonNode branches, WrittenValues written) {
        return findLikely(branches, written, _ -> false, _ -> false);
    }

    /**
     * @param skipped branches that no record of the writer matches
     * @param harmless values of two branches that the writer rejects too
     */
    Optional<String> findLikely(
            JsonNode branches, WrittenValues written, Predicate<JsonNode> skipped, Predicate<WrittenValues> harmless) {
        return search(branches, written.kinds(), skipped, values -> isUnlikely(values, written, 0), harmless);
    }

    private Optional<String> search(
            JsonNode branches,
            Set<JsonKind> kinds,
            Predicate<JsonNode> skipped,
            Predicate<WrittenValues> excluded,
            Predicate<WrittenValues> harmless) {
        var all = new WrittenValues(List.of(), kinds, List.of());
        List<Integer> earlier = new ArrayList<>();
        for (int second = 0; second < branches.size(); second++) {
            WrittenValues values = all.and(List.of(branches.get(second)), schema);
            if (skipped.test(branches.get(second)) || excluded.test(values)) {
                continue;
            }
            for (int first : earlier) {
                WrittenValues shared = values.and(List.of(branches.get(first)), schema);
                if (!excluded.test(shared) && !harmless.test(shared)) {
                    return Optional.of((first + 1) + " and " + (second + 1));
                }
            }
            earlier.add(second);
        }
        return Optional.empty();
    }

    /** Tests if none of the writer's usual values is among the reader's, whichever branches they take. */
    boolean isUnlikely(WrittenValues read, WrittenValues written, int depth) {
        budget.enter();
        boolean unlikely = keywordsExclude(read, written, depth)
                || read.undecidedCombination()
                        .map(choice -> choice.valueStream()
                                .allMatch(branch -> isUnlikely(read.choose(choice, branch, schema), written, depth)))
                        .or(() -> written.undecidedCombination()
                                .map(choice -> choice.valueStream()
                                        .allMatch(branch ->
                                                isUnlikely(read, written.choose(choice, branch, writer), depth))))
                        .orElse(false);
        budget.leave();
        return unlikely;
    }

    /** A new pattern matches some strings of a writer that allows any text. */
    private static boolean hasOtherPattern(WrittenValues read, WrittenValues written) {
        return !written.all("pattern").containsAll(read.all("pattern"))
                && Stream.of("pattern", "format", "enum")
                        .anyMatch(keyword -> !written.all(keyword).isEmpty());
    }

    /** A new keyword that cannot be judged is assumed to exclude the writer's values. */
    private boolean keywordsExclude(WrittenValues read, WrittenValues written, int depth) {
        WrittenValues both = read.sharedWith(written);
        budget.charge(1L + both.parts().size());
        return lacksCommonConstant(both)
                || UNJUDGED.stream().anyMatch(keyword -> !written.all(keyword).containsAll(read.all(keyword)))
                || both.kinds().stream()
                        .allMatch(kind -> JsonBoundRules.excludeAll(both.parts(), kind)
                                || (kind == JsonKind.STRING && hasOtherPattern(read, written))
                                || (kind == JsonKind.OBJECT
                                        && depth < DEPTH_MAX
                                        && hasUnlikelyFields(read, written, depth)));
    }

    private boolean hasUnlikelyFields(WrittenValues read, WrittenValues written, int depth) {
        Set<String> declared = written.declared();
        Set<String> needed = read.required();
        budget.charge((long) declared.size() + needed.size());
        Predicate<String> unlikely =
                name -> isUnlikely(read.field(name, schema, budget), written.field(name, writer, budget), depth + 1);
        return (!declared.isEmpty()
                        && (!declared.containsAll(needed) || declared.stream().allMatch(unlikely)))
                || Stream.concat(needed.stream(), written.required().stream()).anyMatch(unlikely);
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
        return objects.required().stream().anyMatch(name -> isEmpty(objects.field(name, schema, budget), depth + 1));
    }
}
