package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.jsonschema.JsonDocuments.Located;
import io.millrace.formats.jsonschema.JsonDocuments.Resource;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.LogicalMeanings;
import io.millrace.formats.schema.SchemaJson;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a {@link LinkedSchema}: resolves references, translates older drafts, and drops annotations. */
final class JsonLinker {
    static final int SUBSCHEMAS_MAX = 20_000;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Map<String, JsonDraft> INTRODUCED_IN = Map.ofEntries(
            Map.entry("const", JsonDraft.V6),
            Map.entry("contains", JsonDraft.V6),
            Map.entry("propertyNames", JsonDraft.V6),
            Map.entry("if", JsonDraft.V7),
            Map.entry("then", JsonDraft.V7),
            Map.entry("else", JsonDraft.V7),
            Map.entry("dependentRequired", JsonDraft.V2019),
            Map.entry("dependentSchemas", JsonDraft.V2019),
            Map.entry("minContains", JsonDraft.V2019),
            Map.entry("maxContains", JsonDraft.V2019),
            Map.entry("unevaluatedItems", JsonDraft.V2019),
            Map.entry("unevaluatedProperties", JsonDraft.V2019),
            Map.entry("$recursiveRef", JsonDraft.V2019),
            Map.entry("$dynamicRef", JsonDraft.V2020),
            Map.entry("prefixItems", JsonDraft.V2020));

    private final JsonDocuments documents;
    private final boolean checkUnused;
    private final IdentityHashMap<JsonNode, JsonNode> linked = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Integer> targetIndexes = new IdentityHashMap<>();
    private final List<Located> targets = new ArrayList<>();
    private final List<String> targetNames = new ArrayList<>();
    private final Map<String, BoundedPattern> patterns = new HashMap<>();
    private int subschemas;

    private JsonLinker(JsonDocuments documents, boolean checkUnused) {
        this.documents = documents;
        this.checkUnused = checkUnused;
    }

    /** @param checkUnused also rejects faults in definitions that nothing refers to */
    static LinkedSchema link(JsonDocuments documents, boolean checkUnused) throws InvalidSchemaException {
        JsonLinker linker = new JsonLinker(documents, checkUnused);
        linker.targetIndex(documents.main(), "#");
        List<JsonNode> nodes = new ArrayList<>();
        for (int i = 0; i < linker.targets.size(); i++) {
            Located target = linker.targets.get(i);
            nodes.add(linker.subschema(target.schema(), target.resource()));
        }
        // A target that is also part of another one moves out of it, so that it is compiled once.
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i) instanceof ObjectNode inPlace) {
                nodes.set(i, NODES.objectNode().setAll(inPlace));
                inPlace.removeAll().put("$ref", i);
            }
        }
        LinkedSchema schema = new LinkedSchema(nodes, linker.patterns, linker.subschemas);
        schema.checkChains(linker.targetNames);
        return schema;
    }

    private int targetIndex(Located target, String name) {
        return targetIndexes.computeIfAbsent(target.schema(), schema -> {
            targets.add(target);
            targetNames.add(name);
            return targets.size() - 1;
        });
    }

    private JsonNode subschema(JsonNode source, Resource enclosing) throws InvalidSchemaException {
        JsonNode known = linked.get(source);
        if (known != null) {
            return known;
        }
        if (++subschemas > SUBSCHEMAS_MAX) {
            throw new InvalidSchemaException(
                    "The schema and its references have more than " + SUBSCHEMAS_MAX + " subschemas");
        }
        if (source.isBoolean()) {
            return source;
        }
        if (!source.isObject()) {
            throw new InvalidSchemaException("Expected a schema, but found " + SchemaJson.excerpt(source));
        }
        Resource resource = documents.locate(source, enclosing).resource();
        boolean onlyReference = source.has("$ref") && !resource.draft().isAtLeast(JsonDraft.V2019);
        ObjectNode result = NODES.objectNode();
        for (Map.Entry<String, JsonNode> entry : source.properties()) {
            String keyword = entry.getKey();
            boolean applies = !onlyReference
                    || List.of("$ref", "default", "definitions", "$defs").contains(keyword);
            if (applies && resource.draft().isAtLeast(INTRODUCED_IN.getOrDefault(keyword, JsonDraft.V4))) {
                addAssertion(keyword, source, result);
                addApplicator(keyword, source, resource, result);
            }
        }
        simplifyUnevaluated(result, "unevaluatedProperties", "additionalProperties");
        simplifyUnevaluated(result, "unevaluatedItems", "items");
        linked.put(source, result);
        return result;
    }

    /** Translates a keyword without subschemas. */
    private void addAssertion(String keyword, JsonNode source, ObjectNode result) throws InvalidSchemaException {
        JsonNode value = source.path(keyword);
        switch (keyword) {
            case "type" -> result.set(keyword, require(!JsonKind.ofType(value).isEmpty(), keyword, value));
            case "required" -> result.set(keyword, names(keyword, value));
            case "uniqueItems" -> result.set(keyword, require(value.isBoolean(), keyword, value));
            case "format" -> result.put(keyword, value.asText());
            case "title" -> addMeaning(source, result);
            case "default" -> result.put(keyword, true);
            case "pattern" ->
                result.put(
                        keyword,
                        compile(require(value.isTextual(), keyword, value).textValue()));
            case "multipleOf" ->
                result.set(keyword, require(value.decimalValue().signum() > 0, keyword, value));
            case "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains" -> {
                require(value.isNumber() && value.decimalValue().signum() >= 0, keyword, value);
                result.put(keyword, (int) value.doubleValue()); // the validator reads an int, and the cast saturates
            }
            case "minimum", "maximum" -> {
                String exclusive = keyword.equals("minimum") ? "exclusiveMinimum" : "exclusiveMaximum";
                result.put(source.path(exclusive).booleanValue() ? exclusive : keyword, number(keyword, value));
            }
            case "exclusiveMinimum", "exclusiveMaximum" -> {
                if (!value.isBoolean()) {
                    result.put(keyword, number(keyword, value));
                }
            }
            case "const", "enum" -> {
                List<JsonNode> values = keyword.equals("const")
                        ? List.of(value)
                        : require(value.isArray(), keyword, value).valueStream().toList();
                ObjectNode holder =
                        result.has("enum") ? result.withArrayProperty("allOf").addObject() : result;
                values.stream().map(JsonValues::key).forEach(holder.putArray("enum")::add);
            }
            default -> {}
        }
    }

    /** Connect's converters name a logical type in the title. A decimal that is written as a number has its own scale. */
    private static void addMeaning(JsonNode source, ObjectNode result) {
        Optional<String> scale = Optional.of(
                        source.at("/connect.parameters/scale").asText("0"))
                .filter(_ -> JsonKind.ofType(source.path("type")).contains(JsonKind.STRING));
        String meaning = LogicalMeanings.ofConnect(source.path("title").asText(), scale);
        if (!meaning.isEmpty() && source.has("type")) {
            result.put("title", meaning);
        }
    }

    /** Translates a keyword with subschemas. */
    private void addApplicator(String keyword, JsonNode source, Resource resource, ObjectNode result)
            throws InvalidSchemaException {
        JsonNode value = source.path(keyword);
        switch (keyword) {
            case "$ref" ->
                result.put(keyword, targetIndex(documents.find(text(keyword, value), resource), value.asText()));
            case "$dynamicRef", "$recursiveRef" ->
                result.withArrayProperty("allOf")
                        .addObject()
                        .put(
                                "$ref",
                                targetIndex(documents.findDynamic(text(keyword, value), resource), value.asText()));
            case "not",
                    "if",
                    "then",
                    "else",
                    "contains",
                    "propertyNames",
                    "additionalProperties",
                    "unevaluatedProperties",
                    "unevaluatedItems" -> result.set(keyword, subschema(value, resource));
            case "allOf", "anyOf", "oneOf", "prefixItems", "items" -> {
                if (keyword.equals("items") && !value.isArray()) {
                    result.set(keyword, subschema(value, resource));
                } else {
                    for (JsonNode item : require(value.isArray(), keyword, value)) {
                        result.withArrayProperty(keyword.equals("items") ? "prefixItems" : keyword)
                                .add(subschema(item, resource));
                    }
                }
            }
            case "additionalItems" -> {
                if (source.path("items").isArray()) {
                    result.set("items", subschema(value, resource));
                }
            }
            case "properties", "patternProperties", "dependencies", "dependentRequired", "dependentSchemas" -> {
                for (Map.Entry<String, JsonNode> entry :
                        require(value.isObject(), keyword, value).properties()) {
                    addNamed(keyword, entry.getKey(), entry.getValue(), resource, result);
                }
            }
            case "definitions", "$defs" -> {
                if (checkUnused && documents.isInMain(resource)) {
                    for (JsonNode definition : value) {
                        subschema(definition, resource);
                    }
                }
            }
            default -> {}
        }
    }

    private void addNamed(String keyword, String name, JsonNode value, Resource resource, ObjectNode result)
            throws InvalidSchemaException {
        if (!keyword.startsWith("depend")) {
            result.withObjectProperty(keyword)
                    .set(keyword.equals("properties") ? name : compile(name), subschema(value, resource));
        } else if (value.isArray()) {
            result.withObjectProperty("dependentRequired").set(name, names(keyword, value));
        } else {
            result.withObjectProperty("dependentSchemas").set(name, subschema(value, resource));
        }
    }

    /** Without other subschemas for the same value, the keyword equals a simpler one, which validates faster. */
    private static void simplifyUnevaluated(ObjectNode schema, String unevaluated, String simpler) {
        if (schema.has(unevaluated)
                && !schema.has("$ref")
                && !schema.has("contains")
                && LinkedSchema.inPlace(schema).isEmpty()) {
            schema.putIfAbsent(simpler, schema.remove(unevaluated));
        }
    }

    private String compile(String pattern) throws InvalidSchemaException {
        if (!patterns.containsKey(pattern)) {
            if (patterns.size() == BoundedPattern.PER_SCHEMA_MAX) {
                throw new InvalidSchemaException("The schema has more than " + patterns.size() + " different patterns");
            }
            patterns.put(pattern, BoundedPattern.compile(pattern));
        }
        return pattern;
    }

    private static JsonNode names(String keyword, JsonNode value) throws InvalidSchemaException {
        return require(value.isArray() && value.valueStream().allMatch(JsonNode::isTextual), keyword, value);
    }

    private static BigDecimal number(String keyword, JsonNode value) throws InvalidSchemaException {
        return require(value.isNumber(), keyword, value).decimalValue();
    }

    private static String text(String keyword, JsonNode value) throws InvalidSchemaException {
        return require(value.isTextual(), keyword, value).textValue();
    }

    /** The meta-schema does not cover references, registered schemas, or definitions below unknown keywords. */
    private static JsonNode require(boolean valid, String keyword, JsonNode value) throws InvalidSchemaException {
        if (!valid) {
            throw new InvalidSchemaException("\"" + keyword + "\" cannot be " + SchemaJson.excerpt(value));
        }
        return value;
    }
}
