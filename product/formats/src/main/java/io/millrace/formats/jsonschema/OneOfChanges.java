package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds overlaps that a reader adds to a writer's {@code oneOf}. An overlap that the writer has too is harmless: no record of one branch
 * matches another of its branches.
 */
final class OneOfChanges {
    private final LinkedSchema reader;
    private final LinkedSchema writer;
    private final StepBudget budget;
    private final JsonEquivalence equivalence;
    private final JsonOverlap overlaps;

    /** For a branch of the reader and a oneOf of the writer, the equal branch in the latter. */
    private final Map<List<Integer>, Optional<JsonNode>> equalBranches = new HashMap<>();

    OneOfChanges(
            LinkedSchema reader,
            LinkedSchema writer,
            StepBudget budget,
            JsonEquivalence equivalence,
            JsonOverlap overlaps) {
        this.reader = reader;
        this.writer = writer;
        this.budget = budget;
        this.equivalence = equivalence;
        this.overlaps = overlaps;
    }

    /** The numbers of two branches of the reader that a usual record of the writer matches; see {@link JsonOverlap#findLikely}. */
    Optional<String> newOverlap(JsonNode branches, WrittenValues written) {
        budget.charge((long) branches.size() + written.parts().size());
        if (written.kinds().isEmpty()
                || written.all("oneOf").stream().anyMatch(old -> equivalence.same(branches, old))) {
            return Optional.empty();
        }
        JsonNode combination = written.undecidedCombination().orElse(null);
        if (combination == null) {
            return overlaps.findLikely(
                    branches,
                    written,
                    branch -> equalsOtherBranch(branch, written),
                    shared -> matchOtherBranch(shared, written));
        }
        budget.enter();
        Optional<String> found = Optional.empty();
        for (int i = 0; i < combination.size() && found.isEmpty(); i++) {
            found = newOverlap(branches, written.choose(combination, combination.get(i), writer));
        }
        budget.leave();
        return found;
    }

    /** Tests if a branch of the reader equals one of the writer's that these values do not take, and therefore do not match. */
    boolean equalsOtherBranch(JsonNode branch, WrittenValues written) {
        return written.all("oneOf").stream()
                .flatMap(old -> equalBranches
                        .computeIfAbsent(
                                List.of(equivalence.id(branch), equivalence.id(old)),
                                _ -> old.valueStream()
                                        .filter(each -> equivalence.same(branch, each))
                                        .findFirst())
                        .stream())
                .anyMatch(equal -> !isChosen(valuesOf(equal), written));
    }

    private boolean matchOtherBranch(WrittenValues read, WrittenValues written) {
        return written.all("oneOf").stream()
                .flatMap(JsonNode::valueStream)
                .map(this::valuesOf)
                .anyMatch(other -> !isChosen(other, written) && allMatch(read, written, other, 0));
    }

    private WrittenValues valuesOf(JsonNode branch) {
        return WrittenValues.ANY.and(List.of(branch), writer);
    }

    private boolean isChosen(WrittenValues branch, WrittenValues written) {
        budget.charge((long) branch.parts().size() + written.parts().size());
        return Set.copyOf(ids(written)).containsAll(ids(branch));
    }

    private List<Integer> ids(WrittenValues values) {
        return values.parts().stream().map(equivalence::id).toList();
    }

    /** Tests if the usual values that the reader and the writer share all match other subschemas of the writer. */
    private boolean allMatch(WrittenValues read, WrittenValues written, WrittenValues other, int depth) {
        WrittenValues both = read.sharedWith(written);
        if (!other.kinds().containsAll(both.kinds())) {
            return false;
        }
        Set<String> fields = written.declared();
        budget.charge(fields.size());
        boolean entersFields = !fields.isEmpty() && depth < JsonOverlap.DEPTH_MAX;
        for (JsonNode part : other.parts()) {
            for (Map.Entry<String, JsonNode> keyword : part.properties()) {
                JsonNode value = keyword.getValue();
                budget.charge((1L + value.size()) * (1 + both.parts().size()));
                boolean holds = switch (keyword.getKey()) {
                    case "type", "$ref", "allOf", "default", "title" -> true;
                    case "required" -> both.required().containsAll(other.required());
                    case "properties", "patternProperties", "additionalProperties" -> entersFields;
                    default ->
                        value.isNumber() && JsonBoundRules.reasons(part, both).isEmpty();
                };
                if (!holds
                        && !written.all(keyword.getKey()).contains(value)
                        && read.all(keyword.getKey()).stream().noneMatch(own -> equivalence.same(own, value))) {
                    return false;
                }
            }
        }
        return !entersFields
                || fields.stream().allMatch(name -> {
                    WrittenValues readField = read.field(name, reader, budget);
                    WrittenValues writtenField = written.field(name, writer, budget);
                    return overlaps.isUnlikely(readField, writtenField, depth + 1)
                            || allMatch(readField, writtenField, other.field(name, writer, budget), depth + 1);
                });
    }
}
