package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares objects that no single branch of the reader accepts. It divides them into cases, one for each value of a discriminator: a field
 * whose values the writer lists. A branch must accept each case. In a {@code oneOf}, all other branches must provably reject it.
 */
final class ObjectSplits {
    private final JsonValidator reader;
    private final JsonValidator writer;
    private final LinkedSchema readerSchema;
    private final LinkedSchema writerSchema;
    private final StepBudget budget;
    private final JsonStructureRules.Comparison comparison;

    /**
     * @param value a missing node for the objects without the field
     * @param branches those that may match such an object
     */
    private record Case(String field, JsonNode value, List<JsonNode> branches) {
        JsonNode asSchema() {
            var schema = JsonNodeFactory.instance.objectNode();
            var properties = schema.putObject("properties");
            if (value.isMissingNode()) {
                properties.put(field, false);
            } else {
                properties.putObject(field).putArray("enum").add(JsonValues.key(value));
                schema.putArray("required").add(field);
            }
            return schema;
        }

        String describe() {
            return "'" + SchemaJson.excerpt(field) + "' is "
                    + (value.isMissingNode() ? "absent" : SchemaJson.excerpt(value));
        }
    }

    ObjectSplits(
            JsonValidator reader,
            JsonValidator writer,
            LinkedSchema readerSchema,
            LinkedSchema writerSchema,
            StepBudget budget,
            JsonStructureRules.Comparison comparison) {
        this.reader = reader;
        this.writer = writer;
        this.readerSchema = readerSchema;
        this.writerSchema = writerSchema;
        this.budget = budget;
        this.comparison = comparison;
    }

    /** The problems of the first case that has any. There is no result if no field is a discriminator. */
    Optional<List<String>> compare(String keyword, List<JsonNode> branches, WrittenValues objects, ValuePath path) {
        return discriminate(
                        branches.stream()
                                .filter(branch -> mayMatch(branch, objects))
                                .toList(),
                        objects)
                .map(cases -> compareCases(keyword, cases, objects, path, " if "));
    }

    private List<String> compareCases(
            String keyword, List<Case> cases, WrittenValues objects, ValuePath path, String prefix) {
        budget.enter();
        List<String> problems = List.of();
        for (int i = 0; i < cases.size() && problems.isEmpty(); i++) {
            Case next = cases.get(i);
            problems = compareCase(
                    keyword,
                    next.branches(),
                    objects.and(List.of(next.asSchema()), writerSchema),
                    path,
                    prefix + next.describe());
        }
        budget.leave();
        return problems;
    }

    private List<String> compareCase(
            String keyword, List<JsonNode> branches, WrittenValues objects, ValuePath path, String condition) {
        Optional<List<String>> closest = branches.stream()
                .map(branch -> comparison.compare(branch, objects, path))
                .min(Comparator.comparingInt(List::size));
        boolean isAccepted = closest.filter(List::isEmpty).isPresent();
        if (isAccepted && (branches.size() == 1 || keyword.equals("anyOf"))) {
            return List.of();
        }
        Optional<List<Case>> cases = discriminate(branches, objects);
        if (cases.isPresent()) {
            return compareCases(keyword, cases.get(), objects, path, condition + " and ");
        }
        String reason = isAccepted
                ? "several branches of the reader's oneOf may match the writer's object" + condition + ". Use anyOf"
                : "no branch of the reader's " + keyword + " accepts the writer's object" + condition;
        return Stream.concat(closest.orElse(List.of()).stream(), Stream.of(path.subject() + ": " + reason))
                .toList();
    }

    /** The cases of the field that leaves the fewest branches. Within one of its cases, a field excludes no more, so it is not chosen again. */
    private Optional<List<Case>> discriminate(List<JsonNode> branches, WrittenValues objects) {
        Set<String> required = objects.required();
        return objects.declared().stream()
                .sorted()
                .map(field -> cases(field, required.contains(field), branches, objects))
                .filter(cases -> cases.stream().anyMatch(each -> each.branches().size() < branches.size()))
                .min(Comparator.comparingInt(cases -> cases.stream()
                        .mapToInt(each -> each.branches().size())
                        .max()
                        .orElseThrow()));
    }

    /** Empty if the writer does not list the values of the field. */
    private List<Case> cases(String field, boolean isRequired, List<JsonNode> branches, WrittenValues objects) {
        WrittenValues written = objects.field(field, writerSchema, budget);
        Set<String> keys = new LinkedHashSet<>();
        if (!addKeys(written, keys)) {
            return List.of();
        }
        List<JsonNode> values =
                new ArrayList<>(keys.stream().map(JsonValues::readAgain).toList());
        written.parts()
                .forEach(part -> values.removeIf(writer.test(part, budget).negate()));
        if (!isRequired) {
            values.add(MissingNode.getInstance());
        }
        List<Case> cases = values.stream()
                .map(value -> new Case(field, value, new ArrayList<>()))
                .toList();
        for (JsonNode branch : branches) {
            Predicate<JsonNode> allowed = mayAllow(branch, field);
            cases.stream()
                    .filter(each -> allowed.test(each.value()))
                    .forEach(each -> each.branches().add(branch));
        }
        return cases;
    }

    /** Returns false if some values cannot be listed. */
    private boolean addKeys(WrittenValues values, Set<String> keys) {
        budget.charge(1L + values.parts().size());
        Optional<List<String>> listed = values.listed();
        if (listed.isPresent()) {
            budget.charge(listed.get().stream().mapToLong(String::length).sum());
            keys.addAll(listed.get());
            return true;
        }
        budget.enter();
        boolean isListed = values.undecidedCombination()
                .filter(choice -> choice.valueStream()
                        .allMatch(branch -> addKeys(values.choose(choice, branch, writerSchema), keys)))
                .isPresent();
        budget.leave();
        return isListed;
    }

    /** A test that fails only for values of the field with which the reader's subschema rejects every object. */
    private Predicate<JsonNode> mayAllow(JsonNode subschema, String field) {
        budget.enter();
        WrittenValues read = WrittenValues.ANY.and(List.of(subschema), readerSchema);
        Set<String> required = read.required();
        budget.charge(1L + required.size());
        boolean isOptional = !required.contains(field);
        List<Predicate<JsonNode>> tests = new ArrayList<>();
        tests.add(value -> read.kinds().contains(JsonKind.OBJECT) && (isOptional || !value.isMissingNode()));
        for (JsonNode part : read.field(field, readerSchema, budget).parts()) {
            Predicate<JsonNode> valid = reader.test(part, budget);
            tests.add(value -> value.isMissingNode() || valid.test(value));
        }
        for (JsonNode combination : read.combinations()) {
            List<Predicate<JsonNode>> inner = combination
                    .valueStream()
                    .map(branch -> mayAllow(branch, field))
                    .toList();
            tests.add(value -> inner.stream().anyMatch(test -> test.test(value)));
        }
        budget.leave();
        return value -> {
            budget.charge(tests.size());
            return tests.stream().allMatch(test -> test.test(value));
        };
    }

    /** Returns false if the type of the branch, or that of a required field, excludes all the objects. */
    private boolean mayMatch(JsonNode branch, WrittenValues objects) {
        WrittenValues read = WrittenValues.ANY.and(List.of(branch), readerSchema);
        Set<String> required = new HashSet<>(read.required());
        required.addAll(objects.required());
        budget.charge((long) read.parts().size() + required.size());
        return read.kinds().contains(JsonKind.OBJECT)
                && required.stream()
                        .noneMatch(field -> Collections.disjoint(
                                read.field(field, readerSchema, budget).kinds(),
                                objects.field(field, writerSchema, budget).kinds()));
    }
}
