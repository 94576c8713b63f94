package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.millrace.formats.schema.LogicalMeanings;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the reader's schema accepts every value that the writer's accepts. What cannot be shown counts as a problem. Two exceptions
 * keep changes possible that Confluent allows: only the writer's usual records must avoid a second branch of a {@code oneOf}, and a
 * required field may be missing if the reader has a default for it.
 */
final class JsonCompatibility {
    private static final int PROBLEMS_MAX = 20;
    private static final long STEPS_MAX = 5_000_000;
    private static final int DEPTH_MAX = 400;
    private static final int STEPS_PER_COMPARISON = 10;
    private static final int RETAINED_CHARACTERS_PER_STEP = 8;

    private final JsonValidator reader;
    private final JsonValidator writer;
    private final LinkedSchema readerSchema;
    private final LinkedSchema writerSchema;
    private final StepBudget budget = new StepBudget(STEPS_MAX, DEPTH_MAX);
    private final JsonEquivalence equivalence;
    private final JsonStructureRules structure;
    private final JsonOverlap overlaps;
    private final OneOfChanges oneOfChanges;
    private final ObjectSplits splits;

    /** Comparisons that are running or have passed. A recursive schema meets them again. A failure takes back those that began after it. */
    private final LinkedHashSet<Question> assumed = new LinkedHashSet<>();

    private final Map<Question, List<String>> failed = new HashMap<>();

    private record Question(int reader, Set<Integer> writer, Set<JsonKind> kinds) {}

    private JsonCompatibility(JsonValidator reader, JsonValidator writer) {
        this.reader = reader;
        this.writer = writer;
        this.readerSchema = UnevaluatedKeywords.simplified(reader.schema(), budget);
        this.writerSchema = UnevaluatedKeywords.simplified(writer.schema(), budget);
        this.equivalence = new JsonEquivalence(readerSchema, writerSchema, budget);
        this.overlaps = new JsonOverlap(readerSchema, writerSchema, budget);
        this.oneOfChanges = new OneOfChanges(readerSchema, writerSchema, budget, equivalence, overlaps);
        this.structure = new JsonStructureRules(readerSchema, writerSchema, budget, this::compare);
        this.splits = new ObjectSplits(reader, writer, readerSchema, writerSchema, budget, this::compare);
    }

    static List<String> problems(JsonValidator reader, JsonValidator writer) {
        try {
            var check = new JsonCompatibility(reader, writer);
            WrittenValues written = WrittenValues.ANY.and(List.of(check.writerSchema.root()), check.writerSchema);
            return check.compare(check.readerSchema.root(), written, ValuePath.ROOT);
        } catch (StepBudget.Exhausted e) {
            return List.of(
                    "The reader's and the writer's schema are too complex to compare: it takes " + e.getMessage());
        }
    }

    private List<String> compare(JsonNode read, WrittenValues written, ValuePath path) {
        budget.charge(STEPS_PER_COMPARISON * (1L + written.parts().size()));
        if (written.kinds().isEmpty() || read.equals(BooleanNode.TRUE) || (read.isObject() && read.isEmpty())) {
            return List.of();
        }
        Set<Integer> writerIds = Stream.concat(written.parts().stream(), written.decided().stream())
                .map(equivalence::id)
                .collect(Collectors.toSet());
        Question question = new Question(equivalence.id(read), writerIds, written.kinds());
        int assumedBefore = assumed.size();
        if (failed.containsKey(question) || !assumed.add(question)) {
            return failed.getOrDefault(question, List.of());
        }
        budget.enter();
        List<String> problems = answer(read, written, path).stream()
                .distinct()
                .limit(PROBLEMS_MAX)
                .toList();
        budget.leave();
        if (!problems.isEmpty()) {
            budget.charge(problems.stream().mapToLong(String::length).sum() / RETAINED_CHARACTERS_PER_STEP);
            failed.put(question, problems);
            while (assumed.size() > assumedBefore) {
                assumed.removeLast();
            }
        }
        return problems;
    }

    private List<String> answer(JsonNode read, WrittenValues written, ValuePath path) {
        if (isWritten(read, written)) {
            return List.of();
        }
        Optional<List<String>> listed = written.listed();
        if (listed.isPresent()) {
            return compareValues(read, written, listed.get(), path);
        }
        List<String> problems = compareKeywords(read, written, path);
        Optional<JsonNode> combination = written.undecidedCombination();
        if (problems.isEmpty() || combination.isEmpty()) {
            return problems;
        }
        for (JsonNode branch : combination.get()) {
            problems = compare(read, written.choose(combination.get(), branch, writerSchema), path);
            if (!problems.isEmpty()) {
                break;
            }
        }
        return problems;
    }

    private boolean isWritten(JsonNode read, WrittenValues written) {
        for (JsonNode part : written.parts()) {
            if (equivalence.same(read, part)) {
                return true;
            }
        }
        return false;
    }

    private List<String> compareValues(JsonNode read, WrittenValues written, List<String> keys, ValuePath path) {
        Predicate<JsonNode> readable = reader.test(read, budget);
        List<Predicate<JsonNode>> writable =
                written.parts().stream().map(part -> writer.test(part, budget)).toList();
        List<String> rejected = new ArrayList<>();
        for (String key : keys) {
            budget.charge(STEPS_PER_COMPARISON + key.length() / 4L);
            JsonNode value = JsonValues.readAgain(key);
            if (written.kinds().contains(JsonKind.ofValue(value))
                    && !readable.test(value)
                    && writable.stream().allMatch(part -> part.test(value))) {
                rejected.add(key);
            }
        }
        return rejected.isEmpty()
                ? List.of()
                : List.of(path.subject() + ": the reader does not allow "
                        + SchemaJson.excerpt(String.join(", ", rejected)) + ", which the writer allows");
    }

    private List<String> compareKeywords(JsonNode read, WrittenValues written, ValuePath path) {
        if (read.isBoolean()) {
            return List.of(path.subject() + ": the reader does not allow it, but the writer does");
        }
        Set<JsonKind> readable = JsonKind.ofType(read.path("type"));
        if (!readable.containsAll(written.kinds())) {
            return List.of(
                    path.subject() + ": the reader's type is " + JsonKind.describe(readable) + ", but the writer's is "
                            + (written.kinds().equals(WrittenValues.ANY.kinds())
                                    ? "not restricted"
                                    : JsonKind.describe(written.kinds())));
        }
        List<String> problems = new ArrayList<>();
        Stream.concat(JsonBoundRules.reasons(read, written).stream(), unjudged(read, written).stream())
                .forEach(reason -> problems.add(path.subject() + ": " + reason));
        if (read.has("type") && !written.kinds().equals(Set.of(JsonKind.NULL))) {
            String meaning = written.all("title").stream()
                    .findFirst()
                    .map(JsonNode::asText)
                    .orElse("");
            LogicalMeanings.problem(read.path("title").asText(), meaning)
                    .ifPresent(reason -> problems.add(path.subject() + ": " + reason));
        }
        problems.addAll(structure.compare(read, written, path));
        for (JsonNode conjunct : readerSchema.conjuncts(read)) {
            problems.addAll(compare(conjunct, written, path));
        }
        Set<JsonKind> mayOverlap = EnumSet.copyOf(written.kinds());
        for (String keyword : List.of("oneOf", "anyOf")) {
            for (JsonKind kind : read.has(keyword) ? written.kinds() : Set.<JsonKind>of()) {
                List<String> found = compareBranches(keyword, read.path(keyword), written.only(kind), path);
                if (!found.isEmpty() && kind == JsonKind.OBJECT) {
                    found = compareSplit(keyword, read.path(keyword), written.only(kind), path)
                            .orElse(found);
                    if (keyword.equals("oneOf")) {
                        mayOverlap.remove(kind); // a split passes only without an overlap
                    }
                }
                problems.addAll(found);
            }
        }
        if (problems.isEmpty() && read.has("oneOf") && !mayOverlap.isEmpty()) {
            overlap(read.path("oneOf"), new WrittenValues(written.parts(), mayOverlap, written.decided()))
                    .ifPresent(reason -> problems.add(path.subject() + ": " + reason));
        }
        return problems;
    }

    /** Has no result until {@link #answer} has chosen among the writer's own branches, which is cheaper and usually enough. */
    private Optional<List<String>> compareSplit(
            String keyword, JsonNode branches, WrittenValues objects, ValuePath path) {
        if (objects.undecidedCombination().isPresent()) {
            return Optional.empty();
        }
        List<JsonNode> possible = branches.valueStream()
                .filter(branch -> !oneOfChanges.equalsOtherBranch(branch, objects))
                .toList();
        return splits.compare(keyword, possible, objects, path);
    }

    /** The reader rejects a value that matches two branches of its {@code oneOf}. */
    private Optional<String> overlap(JsonNode branches, WrittenValues written) {
        Optional<String> found;
        if (!written.all("oneOf").isEmpty()) {
            found = oneOfChanges.newOverlap(branches, written);
        } else if (written.all("anyOf").stream().anyMatch(any -> any.size() > 1)) {
            found = overlaps.find(branches, written.kinds());
        } else {
            found = overlaps.findLikely(branches, written);
        }
        return found.map(
                pair -> "the writer may allow a value that matches the branches " + pair
                        + " of the reader's oneOf, which rejects it. Use anyOf, or give each branch a required field with its own const");
    }

    /** One branch has to accept all the values. If none does, the problems are those of the closest branch of the same type. */
    private List<String> compareBranches(String keyword, JsonNode branches, WrittenValues written, ValuePath path) {
        for (JsonNode branch : branches) {
            if (isWritten(branch, written)) {
                return List.of();
            }
        }
        List<String> closest = List.of();
        for (JsonNode branch : branches) {
            List<JsonNode> parts = readerSchema.flatten(List.of(branch));
            budget.charge(parts.size());
            if (parts.stream()
                    .allMatch(part -> JsonKind.ofType(part.path("type")).containsAll(written.kinds()))) {
                List<String> problems = compare(branch, written, path);
                if (problems.isEmpty()) {
                    return problems;
                }
                closest = closest.isEmpty() || problems.size() < closest.size() ? problems : closest;
            }
        }
        String none = path.subject() + ": no branch of the reader's " + keyword + " accepts the writer's "
                + JsonKind.describe(written.kinds());
        return Stream.concat(closest.stream(), Stream.of(none)).toList();
    }

    /** Keywords for which only equality is known to be safe. */
    private List<String> unjudged(JsonNode read, WrittenValues written) {
        List<List<String>> groups = new ArrayList<>(List.of(List.of("not"), List.of("if", "then", "else")));
        if (written.kinds().contains(JsonKind.STRING)) {
            groups.add(List.of("pattern"));
        }
        if (written.kinds().contains(JsonKind.ARRAY)) {
            groups.add(List.of("contains", "minContains", "maxContains"));
        }
        List<String> reasons = new ArrayList<>();
        for (List<String> group : groups) {
            String keyword = group.getFirst();
            Predicate<JsonNode> same =
                    part -> group.stream().allMatch(member -> equivalence.same(read.path(member), part.path(member)));
            if (read.has(keyword) && written.parts().stream().noneMatch(same)) {
                reasons.add(
                        written.all(keyword).isEmpty()
                                ? "the reader has \"" + keyword + "\", but the writer does not"
                                : "\"" + String.join("\", \"", group)
                                        + "\" differs between the reader and the writer, and such a change cannot be judged");
            }
        }
        Map.of(JsonKind.OBJECT, "unevaluatedProperties", JsonKind.ARRAY, "unevaluatedItems")
                .forEach((kind, keyword) -> {
                    if (written.kinds().contains(kind)
                            && read.has(keyword)
                            && !read.path(keyword).booleanValue()) {
                        reasons.add("the reader has \"" + keyword
                                + "\" beside branches or conditions, where a change cannot be judged");
                    }
                });
        return reasons;
    }
}
