package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Compares the fields of objects and the items of arrays. */
final class JsonStructureRules {
    private static final String OPEN_WRITER =
            ": the reader declares it, but the writer's content model is open, so the writer's records"
                    + " may have any value there. Fields can be added only if the writer has \"additionalProperties\": false";
    private static final String CLOSED_READER =
            ": the writer allows it, but the reader's content model is closed and does not have the field";

    private final LinkedSchema reader;
    private final LinkedSchema writer;
    private final StepBudget budget;
    private final Comparison comparison;

    /** Returns the problems of a subschema of the reader with some values of the writer. */
    interface Comparison {
        List<String> compare(JsonNode read, WrittenValues written, ValuePath path);
    }

    JsonStructureRules(LinkedSchema reader, LinkedSchema writer, StepBudget budget, Comparison comparison) {
        this.reader = reader;
        this.writer = writer;
        this.budget = budget;
        this.comparison = comparison;
    }

    List<String> compare(JsonNode read, WrittenValues written, ValuePath path) {
        List<String> problems = new ArrayList<>();
        if (written.kinds().contains(JsonKind.OBJECT)) {
            compareNamedFields(read, written, path, problems);
            compareOtherFields(read, written, path, problems);
            compareRequired(read, written, path, problems);
            compareDependencies(read, written, path, problems);
        }
        if (written.kinds().contains(JsonKind.ARRAY)) {
            compareItems(read, written, path, problems);
        }
        return problems;
    }

    private void compareNamedFields(JsonNode read, WrittenValues written, ValuePath path, List<String> problems) {
        Set<String> names = new LinkedHashSet<>();
        read.path("properties").fieldNames().forEachRemaining(names::add);
        written.all("properties").forEach(fields -> fields.fieldNames().forEachRemaining(names::add));
        for (String name : names) {
            WrittenValues values = writtenField(written, name);
            boolean declared = read.path("properties").has(name);
            boolean open = values.parts().isEmpty()
                    && written.all("properties").stream().noneMatch(fields -> fields.has(name));
            for (JsonNode subschema : reader.fieldSchemas(read, name, budget)) {
                List<String> found = comparison.compare(subschema, values, path.then(name));
                if (found.isEmpty() || !(open || (!declared && subschema.isBoolean()))) {
                    problems.addAll(found);
                } else {
                    problems.add(path.then(name).subject() + (open ? OPEN_WRITER : CLOSED_READER));
                }
            }
        }
    }

    private WrittenValues writtenField(WrittenValues written, String name) {
        return written.field(name, writer, budget);
    }

    private WrittenValues values(List<JsonNode> subschemas) {
        WrittenValues values = WrittenValues.ANY.and(subschemas, writer);
        budget.charge(values.parts().size());
        return values;
    }

    /** Compares the fields that neither schema names. Different patterns are assumed to overlap. */
    private void compareOtherFields(JsonNode read, WrittenValues written, ValuePath path, List<String> problems) {
        JsonNode readPatterns = read.path("patternProperties");
        readPatterns.forEachEntry((pattern, subschema) -> {
            Function<JsonNode, List<JsonNode>> alternatives =
                    part -> part.path("patternProperties").has(pattern)
                            ? List.of(part.path("patternProperties").path(pattern))
                            : otherFieldSchemas(part, MissingNode.getInstance());
            problems.addAll(compareAlternatives(
                    subschema, written, alternatives, path.then("/" + SchemaJson.excerpt(pattern) + "/")));
        });
        if (read.has("additionalProperties")) {
            JsonNode subschema = read.path("additionalProperties");
            List<String> found = compareAlternatives(
                    subschema, written, part -> otherFieldSchemas(part, readPatterns), path.then("*"));
            if (subschema.isBoolean() && !found.isEmpty()) {
                problems.add(path.subject()
                        + ": the reader has \"additionalProperties\": false, but the writer allows other fields");
            } else {
                problems.addAll(found);
            }
        }
        if (read.has("propertyNames")) {
            List<JsonNode> limits = new ArrayList<>(written.all("propertyNames"));
            written.closedProperties().map(this::enumOfNames).ifPresent(limits::add);
            WrittenValues names = WrittenValues.ANY.only(JsonKind.STRING).and(limits, writer);
            problems.addAll(comparison.compare(read.path("propertyNames"), names, path.then("(propertyNames)")));
        }
    }

    private JsonNode enumOfNames(JsonNode properties) {
        budget.charge(properties.size());
        var schema = JsonNodeFactory.instance.objectNode();
        var keys = schema.putArray("enum");
        properties.fieldNames().forEachRemaining(name -> keys.add(JsonValues.key(schema.textNode(name))));
        return schema;
    }

    private List<JsonNode> otherFieldSchemas(JsonNode object, JsonNode excludedPatterns) {
        budget.charge(1L + object.path("patternProperties").size());
        List<JsonNode> found = new ArrayList<>();
        found.add(object.has("additionalProperties") ? object.path("additionalProperties") : BooleanNode.TRUE);
        object.path("patternProperties").forEachEntry((pattern, subschema) -> {
            if (!excludedPatterns.has(pattern)) {
                found.add(subschema);
            }
        });
        return found;
    }

    /** A field matches one of the alternatives of each part, so one part suffices whose alternatives are all readable. */
    private List<String> compareAlternatives(
            JsonNode subschema,
            WrittenValues written,
            Function<JsonNode, List<JsonNode>> alternatives,
            ValuePath path) {
        List<String> problems = comparison.compare(subschema, WrittenValues.ANY, path);
        for (JsonNode part : written.parts()) {
            if (!problems.isEmpty() && (part.has("additionalProperties") || part.has("patternProperties"))) {
                problems = new ArrayList<>();
                for (JsonNode alternative : alternatives.apply(part)) {
                    problems.addAll(comparison.compare(subschema, values(List.of(alternative)), path));
                }
            }
        }
        return problems;
    }

    private void compareRequired(JsonNode read, WrittenValues written, ValuePath path, List<String> problems) {
        Set<String> present = names(written.all("required"));
        for (String name : names(List.of(read.path("required")))) {
            if (!present.contains(name) && !hasDefault(read.path("properties").path(name))) {
                problems.add(path.then(name).subject()
                        + ": the reader requires it and has no default, but the writer may leave it out");
            }
        }
    }

    private boolean hasDefault(JsonNode field) {
        List<JsonNode> parts = reader.flatten(List.of(field));
        budget.charge(parts.size());
        return parts.stream().anyMatch(part -> part.has("default"));
    }

    private void compareDependencies(JsonNode read, WrittenValues written, ValuePath path, List<String> problems) {
        read.path("dependentRequired").forEachEntry((trigger, needed) -> {
            Set<String> missing = names(List.of(needed));
            missing.removeAll(names(written.all("required")));
            missing.removeAll(names(dependents(written, "dependentRequired", trigger)));
            if (!missing.isEmpty() && !writtenField(written, trigger).kinds().isEmpty()) {
                problems.add(path.then(trigger).subject() + ": the reader requires " + SchemaJson.excerpt(missing)
                        + " with it, but the writer does not");
            }
        });
        for (Map.Entry<String, JsonNode> entry : read.path("dependentSchemas").properties()) {
            if (!writtenField(written, entry.getKey()).kinds().isEmpty()) {
                WrittenValues objects = written.only(JsonKind.OBJECT)
                        .and(dependents(written, "dependentSchemas", entry.getKey()), writer);
                problems.addAll(comparison.compare(entry.getValue(), objects, path));
            }
        }
    }

    private static List<JsonNode> dependents(WrittenValues written, String keyword, String trigger) {
        return written.all(keyword).stream()
                .filter(map -> map.has(trigger))
                .map(map -> map.path(trigger))
                .toList();
    }

    private Set<String> names(List<JsonNode> arrays) {
        Set<String> names = new LinkedHashSet<>();
        for (JsonNode array : arrays) {
            budget.charge(1L + array.size());
            array.forEach(name -> names.add(name.textValue()));
        }
        return names;
    }

    /** Compares each position of a tuple, and the first one after all tuples, which stands for the rest. */
    private void compareItems(JsonNode read, WrittenValues written, ValuePath path, List<String> problems) {
        int rest = Math.max(
                read.path("prefixItems").size(),
                written.all("prefixItems").stream()
                        .mapToInt(JsonNode::size)
                        .max()
                        .orElse(0));
        int count = written.itemsMax();
        for (int i = 0; i <= rest && i < count; i++) {
            int index = i;
            WrittenValues values = values(written.parts().stream()
                    .map(part -> itemSchema(part, index))
                    .toList());
            problems.addAll(
                    comparison.compare(itemSchema(read, i), values, path.then(i == rest ? "[]" : "[" + i + "]")));
        }
    }

    private JsonNode itemSchema(JsonNode array, int index) {
        budget.charge(1);
        JsonNode schema =
                array.path("prefixItems").has(index) ? array.path("prefixItems").path(index) : array.path("items");
        return schema.isMissingNode() ? BooleanNode.TRUE : schema;
    }
}
