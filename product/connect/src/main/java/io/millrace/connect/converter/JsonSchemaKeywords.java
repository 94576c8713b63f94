package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Classifies a part of a JSON Schema by its keywords, without following references. Pure. */
final class JsonSchemaKeywords {
    /** These describe properties without naming them. True says no more than their absence, and most sinks need a struct. */
    private static final List<String> OPENING =
            List.of("additionalProperties", "unevaluatedProperties", "patternProperties", "discriminator");

    private static final List<String> SINGLE_CONDITIONS = List.of("if", "then", "else");
    private static final List<String> GROUPS_OF_CONDITIONS =
            List.of("oneOf", "anyOf", "dependentSchemas", "dependentRequired", "dependencies");

    private JsonSchemaKeywords() {}

    /** Whether the Connect schema of the part's own properties, items or reference would lack something that its other keywords allow. */
    static boolean describesMore(JsonNode part) {
        if (part.has("allOf") || hasDynamicReference(part)) {
            return part.has("$ref") || hasDynamicReference(part);
        }
        if (part.has("$ref")) {
            return !ownKeywordsAddNothing(part, MissingNode.getInstance())
                    || !conditions(part).allMatch(each -> addsNothing(each));
        }
        if (!addsNothing(part.path("contains"))) {
            return true;
        }
        JsonNode declared = part.path("properties");
        if (!part.has("type") && !addsNothing(without(part, List.of(choiceKeyword(part))))) {
            return true; // beside oneOf or anyOf
        }
        return (part.has("items") || !declared.isEmpty())
                && (describesOthers(part) || !conditions(part).allMatch(each -> addsNothing(each, declared)));
    }

    private static boolean hasDynamicReference(JsonNode part) {
        return part.has("$dynamicRef") || part.has("$recursiveRef");
    }

    private static boolean describesOthers(JsonNode part) {
        return OPENING.stream()
                .anyMatch(keyword ->
                        !part.path(keyword).isEmpty() || part.path(keyword).isTextual());
    }

    /** The schemas that apply to the same value in some cases. An array among them has the names of required properties. */
    private static Stream<JsonNode> conditions(JsonNode part) {
        return Stream.concat(
                SINGLE_CONDITIONS.stream().filter(part::has).map(part::path),
                GROUPS_OF_CONDITIONS.stream()
                        .flatMap(keyword -> part.path(keyword).valueStream()));
    }

    /** Returns a branch of an object without its conditions, if those only restrict the declared properties. A single choice is a parent. */
    static JsonNode withoutRestrictions(JsonNode branch, JsonNode declared) {
        if (!branch.isObject()
                || declared.isEmpty()
                || choicesBesideNull(branch).size() == 1
                || !conditions(branch).allMatch(each -> addsNothing(each, declared))) {
            return branch;
        }
        return without(branch, SINGLE_CONDITIONS).remove(GROUPS_OF_CONDITIONS);
    }

    /** Returns a shallow copy. */
    static ObjectNode without(JsonNode part, List<String> keywords) {
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        part.forEachEntry(copy::set);
        return copy.remove(keywords);
    }

    /** Whether a schema declares neither properties nor items. */
    static boolean addsNothing(JsonNode part) {
        return addsNothing(part, MissingNode.getInstance());
    }

    /** Whether a schema at most restricts the values of the declared properties. */
    private static boolean addsNothing(JsonNode part, JsonNode declared) {
        return !part.has("$ref")
                && !hasDynamicReference(part)
                && ownKeywordsAddNothing(part, declared)
                && Stream.concat(part.path("allOf").valueStream(), conditions(part))
                        .allMatch(each -> addsNothing(each, declared));
    }

    private static boolean ownKeywordsAddNothing(JsonNode part, JsonNode declared) {
        return !part.has("items")
                && !part.has("contains")
                && !part.has("prefixItems")
                && !describesOthers(part)
                && (part.isArray() ? part : part.path("required"))
                        .valueStream()
                        .allMatch(name -> declared.has(name.asText()))
                && part.path("properties")
                        .propertyStream()
                        .allMatch(each -> declared.has(each.getKey()) && addsNothing(each.getValue()));
    }

    /** An object without named properties is a map, unless it allows no others, or a converter has declared it. */
    static boolean isStruct(JsonNode part) {
        JsonNode properties = part.path("properties");
        JsonNode others = part.path("additionalProperties");
        boolean isClosed =
                others.isMissingNode() ? part.has(JsonPayloadWriter.INDEX) : others.equals(BooleanNode.FALSE);
        return properties.isObject() && (!properties.isEmpty() || (isClosed && !hasVaryingValues(part)));
    }

    static boolean hasVaryingValues(JsonNode part) {
        return part.has("patternProperties") || conditions(part).findAny().isPresent();
    }

    static boolean isObject(JsonNode part) {
        return types(part).equals(List.of("object"));
    }

    /** Whether a branch says no more about the properties of an object than its keywords properties and required do. */
    static boolean isPlain(JsonNode branch) {
        return branch.isObject()
                && (!branch.has("type") || isObject(branch))
                && Stream.of("$ref", "allOf").noneMatch(branch::has)
                && !hasDynamicReference(branch)
                && !describesOthers(branch)
                && conditions(branch).findAny().isEmpty();
    }

    /** That is a keyword of OpenAPI. */
    static boolean isNullable(JsonNode part) {
        return part.path("nullable").asBoolean();
    }

    static List<String> types(JsonNode part) {
        JsonNode type = part.path("type");
        return (type.isArray() ? type.valueStream() : Stream.of(type))
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns the branches of oneOf or anyOf. Those of a branch that is only another choice take its place. */
    static List<JsonNode> choices(JsonNode part) {
        return part.path(choiceKeyword(part))
                .valueStream()
                .flatMap(choice -> isOnlyChoice(choice) ? choices(choice).stream() : Stream.of(choice))
                .toList();
    }

    private static String choiceKeyword(JsonNode part) {
        return part.has("oneOf") ? "oneOf" : "anyOf";
    }

    private static boolean isOnlyChoice(JsonNode part) {
        String keyword = choiceKeyword(part);
        return part.has(keyword)
                && part.propertyStream()
                        .allMatch(
                                each -> Set.of(keyword, "title", "description").contains(each.getKey()));
    }

    static List<JsonNode> choicesBesideNull(JsonNode part) {
        return choices(part).stream()
                .filter(choice -> !choice.path("type").asText().equals("null"))
                .toList();
    }

    /** Returns a schema with the common type of the choices. It is missing unless they are literals of one type. */
    static JsonNode typeOfLiterals(List<JsonNode> choices) {
        return choices.stream().allMatch(JsonSchemaKeywords::hasOnlyLiterals)
                        && choices.stream()
                                        .map(JsonSchemaKeywords::types)
                                        .distinct()
                                        .count()
                                == 1
                ? JsonNodeFactory.instance
                        .objectNode()
                        .set("type", choices.getFirst().get("type"))
                : MissingNode.getInstance();
    }

    /** Tests if const or enum restricts a part to strings, and possibly null. */
    static boolean allowsOnlyStrings(JsonNode part) {
        return part.path("const").isTextual()
                || (part.path("enum").isArray()
                        && part.path("enum").valueStream().allMatch(each -> each.isTextual() || each.isNull()));
    }

    private static boolean hasOnlyLiterals(JsonNode choice) {
        JsonNode values = choice.path("enum");
        return (choice.path("const").isValueNode()
                        || (values.isArray() && values.valueStream().allMatch(JsonNode::isValueNode)))
                && Stream.of("nullable", "$ref").noneMatch(choice::has);
    }
}
