package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives Connect's schema from a JSON Schema of any producer. What Connect cannot express becomes a string with the JSON text. */
final class JsonSchemaMapping {
    private static final Logger LOG = LoggerFactory.getLogger(JsonSchemaMapping.class);
    private static final Schema JSON_TEXT = Schema.OPTIONAL_STRING_SCHEMA;

    /** These describe properties without naming them. True says no more than their absence, and most sinks need a struct. */
    private static final List<String> OPENING =
            List.of("additionalProperties", "unevaluatedProperties", "patternProperties", "discriminator");

    /** References can multiply the size of a schema. The deeper parts of a larger one become text. */
    private static final int PARTS_MAX = 100_000;

    private static final int SHORTENED_DEPTH = 8;

    private final Map<String, JsonNode> imports = new HashMap<>();
    private final Map<String, Set<String>> replacedByImport = new HashMap<>();

    /** The references of the present file for which the imports have another version. That one may lack properties. */
    private Set<String> replaced = Set.of();

    private final Set<JsonNode> open = Collections.newSetFromMap(new IdentityHashMap<>());
    private final String draft;
    private final boolean isOfConverter;
    private int parts;
    private int depthMax = Integer.MAX_VALUE;

    /** A part of a schema, and the document of the references within it. */
    private record Target(JsonNode document, JsonNode part) {}

    private JsonSchemaMapping(JsonNode root) {
        this.draft = root.path("$schema").asText();
        this.isOfConverter = root.findValue(JsonPayloadWriter.INDEX) != null;
    }

    static Schema of(SchemaText text) throws InvalidSchemaException {
        JsonNode document = SchemaJson.read(JsonPayloadReader.EXACT, text.text());
        var mapping = new JsonSchemaMapping(document);
        for (SchemaText.Import each : text.imports()) {
            mapping.imports.put(each.name(), SchemaJson.read(JsonPayloadReader.EXACT, each.text()));
            mapping.replacedByImport.put(each.name(), each.replaced());
        }
        Schema schema = mapping.map(document, document, false);
        for (int depth = SHORTENED_DEPTH; mapping.parts > PARTS_MAX; depth /= 2) {
            mapping.parts = 0;
            mapping.depthMax = depth;
            schema = depth == 0 ? JSON_TEXT : mapping.map(document, document, false);
        }
        return schema;
    }

    /** A part with an id of its own is the document of the references within it. Up to draft 7, an id beside a reference is ignored. */
    private JsonNode documentOf(JsonNode part, JsonNode outer) {
        JsonNode id = part.path(draft.contains("draft-04") ? "id" : "$id");
        return id.isTextual() && !id.asText().startsWith("#") && (!part.has("$ref") || draft.contains("draft/20"))
                ? part
                : outer;
    }

    private Schema map(JsonNode outer, JsonNode part, boolean mayBeAbsent) {
        JsonNode document = documentOf(part, outer);
        if (++parts > PARTS_MAX
                || open.size() > depthMax
                || !part.isObject()
                || describesMore(part)
                || !open.add(part)) {
            return JSON_TEXT;
        }
        boolean isOptional = mayBeAbsent || part.path("nullable").asBoolean(); // a keyword of OpenAPI
        Schema schema;
        if (part.has("$ref")) {
            schema = referenced(document, part.path("$ref").asText(), isOptional);
        } else if (part.has("allOf")) {
            schema = allOf(document, part, isOptional);
        } else if (!part.has("type") && (part.has("oneOf") || part.has("anyOf"))) {
            List<JsonNode> others = choicesBesideNull(part);
            boolean hasNull = others.size() < choices(part).size();
            schema = others.size() == 1 || areLiteralsOfOneType(others)
                    ? map(document, others.getFirst(), isOptional || hasNull)
                    : JSON_TEXT;
        } else {
            schema = typed(document, part, isOptional);
        }
        open.remove(part);
        // Jackson's generator describes a java.lang.Object as an object without properties.
        if (!isOfConverter
                && part.has("properties")
                && !open.isEmpty()
                && schema.type() == Schema.Type.STRUCT
                && schema.fields().isEmpty()) {
            return JSON_TEXT;
        }
        // Not each draft applies a type beside a reference, and a float would round large integers.
        boolean mayRound = types(part).contains("integer") && schema.type() == Schema.Type.FLOAT64;
        return mayRound ? JSON_TEXT : withDefault(schema, part.path("default"));
    }

    /** Whether the Connect schema of the part's own properties, items or reference would lack something that its other keywords allow. */
    private static boolean describesMore(JsonNode part) {
        if (part.has("allOf") || hasDynamicReference(part)) {
            return part.has("$ref") || hasDynamicReference(part);
        }
        if (part.has("$ref")) {
            return !ownKeywordsAddNothing(part, MissingNode.getInstance())
                    || !conditions(part).allMatch(each -> addsNothing(each, MissingNode.getInstance()));
        }
        if (!addsNothing(part.path("contains"), MissingNode.getInstance())) {
            return true;
        }
        JsonNode declared = part.path("properties");
        if (!part.has("type") && !ownKeywordsAddNothing(part, MissingNode.getInstance())) {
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
                Stream.of("if", "then", "else").filter(part::has).map(part::path),
                Stream.of("oneOf", "anyOf", "dependentSchemas", "dependentRequired", "dependencies")
                        .flatMap(keyword -> part.path(keyword).valueStream()));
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
                        .allMatch(each ->
                                declared.has(each.getKey()) && addsNothing(each.getValue(), MissingNode.getInstance()));
    }

    /** An object without named properties is a map, unless it allows no others, or a converter has declared it. */
    private static boolean isStruct(JsonNode part) {
        JsonNode properties = part.path("properties");
        JsonNode others = part.path("additionalProperties");
        boolean isClosed =
                others.isMissingNode() ? part.has(JsonPayloadWriter.INDEX) : others.equals(BooleanNode.FALSE);
        return properties.isObject() && (!properties.isEmpty() || (isClosed && !hasVaryingValues(part)));
    }

    private static boolean hasVaryingValues(JsonNode part) {
        return part.has("patternProperties") || conditions(part).findAny().isPresent();
    }

    private Schema referenced(JsonNode document, String reference, boolean isOptional) {
        String file = reference.split("#", 2)[0];
        if (replaced.contains(file)) {
            return JSON_TEXT;
        }
        Target target = target(document, reference);
        Set<String> outer = replaced;
        replaced = replacedByImport.getOrDefault(file, outer);
        Schema schema = map(target.document, target.part, isOptional);
        replaced = outer;
        return schema;
    }

    /** The part is missing if the reference is no pointer. */
    private Target target(JsonNode document, String reference) {
        String[] nameAndPointer = reference.split("#", 2);
        JsonNode file = nameAndPointer[0].isEmpty()
                ? document
                : imports.getOrDefault(nameAndPointer[0], MissingNode.getInstance());
        String pointer = nameAndPointer.length == 1 ? "" : unescape(nameAndPointer[1]);
        if (!pointer.isEmpty() && !pointer.startsWith("/")) {
            return new Target(file, MissingNode.getInstance());
        }
        JsonNode enclosing = file;
        for (int end = pointer.indexOf('/', 1); end > 0; end = pointer.indexOf('/', end + 1)) {
            enclosing = documentOf(file.at(pointer.substring(0, end)), enclosing);
        }
        return new Target(enclosing, file.at(pointer));
    }

    private static String unescape(String fragment) {
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEscaped) {
            return fragment;
        }
    }

    /** Joins the properties of all branches and of the part itself, which is how OpenAPI inherits. */
    private Schema allOf(JsonNode document, JsonNode part, boolean isOptional) {
        ObjectNode own = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) part);
        own.remove(List.of("allOf", "$id", "id"));
        List<JsonNode> branches = Stream.concat(
                        part.path("allOf")
                                .valueStream()
                                .filter(branch -> !isPlain(branch) || !addsNothing(branch, MissingNode.getInstance())),
                        Stream.of(own).filter(_ -> !addsNothing(own, MissingNode.getInstance())))
                .toList();
        var whole = new Target(document, part);
        if ((branches.size() == 1 && !isPlain(branches.getFirst())) || hasNoProperties(whole)) {
            Schema common = branches.stream()
                    .map(branch -> map(document, branch, isOptional))
                    .reduce(JsonSchemaMapping::forBoth)
                    .orElse(JSON_TEXT);
            return withDefault(common, lastDefault(MissingNode.getInstance(), whole));
        }
        Map<String, Schema> fields = new LinkedHashMap<>();
        Map<String, Schema> onlyRestricted = new LinkedHashMap<>();
        boolean isObject = isObject(part) || part.path("allOf").valueStream().anyMatch(JsonSchemaMapping::isObject);
        for (JsonNode branch : branches) {
            Schema schema =
                    isPlain(branch) ? struct(documentOf(branch, document), branch) : map(document, branch, false);
            if (schema.type() != Schema.Type.STRUCT) {
                return JSON_TEXT;
            }
            isObject |= !isPlain(branch) && !schema.isOptional();
            for (Field field : schema.fields()) {
                JsonNode property = branch.path("properties").path(field.name());
                if (isPlain(branch) && !property.has("type") && addsNothing(property, MissingNode.getInstance())) {
                    onlyRestricted.putIfAbsent(field.name(), field.schema());
                } else {
                    fields.merge(field.name(), field.schema(), JsonSchemaMapping::forBoth);
                }
            }
        }
        onlyRestricted.forEach(fields::putIfAbsent);
        Map<String, JsonNode> defaults = lastDefaults(whole);
        fields.replaceAll(
                (name, schema) -> withDefault(schema, defaults.getOrDefault(name, MissingNode.getInstance())));
        if (fields.isEmpty() || !(isObject || branches.stream().anyMatch(branch -> !isPlain(branch)))) {
            return JSON_TEXT;
        }
        SchemaBuilder struct = SchemaBuilder.struct();
        fields.forEach(struct::field);
        return SchemaAttributes.build(struct, attributes(part), isOptional || !isObject);
    }

    /** Returns the last default of each property. A child often overrides one without repeating the type, or allows only other values. */
    private Map<String, JsonNode> lastDefaults(Target object) {
        Map<String, JsonNode> defaults = new HashMap<>();
        for (Target owner : parentsFirst(object)) {
            owner.part
                    .path("properties")
                    .forEachEntry((name, property) -> defaults.put(
                            name,
                            lastDefault(
                                    defaults.getOrDefault(name, MissingNode.getInstance()),
                                    new Target(owner.document, property))));
        }
        return defaults;
    }

    private JsonNode lastDefault(JsonNode inherited, Target value) {
        JsonNode last = inherited;
        for (Target each : parentsFirst(value)) {
            if (each.part.has("default")) {
                last = each.part.path("default");
            } else if (!last.isMissingNode() && forbids(each.part, last)) {
                last = NullNode.getInstance();
            }
        }
        return last;
    }

    private boolean hasNoProperties(Target value) {
        return parentsFirst(value).stream().noneMatch(each -> each.part.has("properties") || each.part.has("required"));
    }

    private static boolean forbids(JsonNode part, JsonNode value) {
        Predicate<JsonNode> isSame = other -> (other.isNumber() && value.isNumber())
                ? other.decimalValue().compareTo(value.decimalValue()) == 0
                : other.equals(value);
        return (part.has("const") && !isSame.test(part.path("const")))
                || (part.has("enum") && part.path("enum").valueStream().noneMatch(isSame))
                || (!choicesBesideNull(part).isEmpty()
                        && choicesBesideNull(part).stream().allMatch(choice -> forbids(choice, value)));
    }

    /** Returns the parts that describe the same value as this one, each once, and itself last. */
    private List<Target> parentsFirst(Target child) {
        List<Target> found = new ArrayList<>();
        addParentsFirst(child, Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private void addParentsFirst(Target child, Set<JsonNode> seen, List<Target> found) {
        JsonNode part = child.part;
        if (++parts > PARTS_MAX || !seen.add(part)) {
            return;
        }
        JsonNode document = documentOf(part, child.document);
        if (part.has("$ref")) {
            addParentsFirst(target(document, part.path("$ref").asText()), seen, found);
        }
        List<JsonNode> choices = choicesBesideNull(part);
        Stream.concat(part.path("allOf").valueStream(), choices.stream().filter(_ -> choices.size() == 1))
                .forEach(parent -> addParentsFirst(new Target(document, parent), seen, found));
        found.add(new Target(document, part));
    }

    private static boolean areLiteralsOfOneType(List<JsonNode> choices) {
        return choices.stream().allMatch(choice -> choice.path("const").isValueNode() && !choice.has("default"))
                && choices.stream().map(JsonSchemaMapping::types).distinct().count() == 1;
    }

    private static JsonNode choices(JsonNode part) {
        return part.path(part.has("oneOf") ? "oneOf" : "anyOf");
    }

    private static List<JsonNode> choicesBesideNull(JsonNode part) {
        return choices(part)
                .valueStream()
                .filter(choice -> !choice.path("type").asText().equals("null"))
                .toList();
    }

    /** Returns a schema for the values that both allow. The caller decides the default. */
    private static Schema forBoth(Schema one, Schema other) {
        if (EnumSet.of(one.type(), other.type()).equals(EnumSet.of(Schema.Type.INT64, Schema.Type.FLOAT64))) {
            return one.type() == Schema.Type.INT64 ? one : other;
        }
        boolean isSimple = one.type().isPrimitive() && one.type() != Schema.Type.BYTES;
        if (!(isSimple && one.type() == other.type())
                && !withDefault(one, NullNode.getInstance()).equals(withDefault(other, NullNode.getInstance()))) {
            return JSON_TEXT;
        }
        return one.isOptional() && !other.isOptional() ? other : one;
    }

    private static boolean isObject(JsonNode part) {
        return types(part).equals(List.of("object"));
    }

    /** Whether a branch says no more about the properties of an object than its keywords properties and required do. */
    private static boolean isPlain(JsonNode branch) {
        return branch.isObject()
                && (!branch.has("type") || isObject(branch))
                && Stream.of("$ref", "allOf").noneMatch(branch::has)
                && !hasDynamicReference(branch)
                && !describesOthers(branch)
                && conditions(branch).findAny().isEmpty();
    }

    private static List<String> types(JsonNode part) {
        JsonNode type = part.path("type");
        return (type.isArray() ? type.valueStream() : Stream.of(type))
                .map(JsonNode::asText)
                .toList();
    }

    private Schema typed(JsonNode document, JsonNode part, boolean isOptional) {
        List<String> all = types(part);
        List<String> types = all.stream().filter(name -> !name.equals("null")).toList();
        String connectType = part.path(SchemaAttributes.TYPE).asText();
        SchemaBuilder builder = switch (types.size() == 1 ? types.getFirst() : "") {
            case "boolean" -> SchemaBuilder.bool();
            case "string" -> connectType.equals("bytes") ? SchemaBuilder.bytes() : SchemaBuilder.string();
            case "integer" ->
                connectType.isEmpty() || connectType.equals("int64")
                        ? SchemaBuilder.int64()
                        : SchemaBuilder.type(SchemaAttributes.smallInteger(part));
            case "number" ->
                switch (connectType) {
                    case "bytes" -> SchemaBuilder.bytes();
                    case "float32" -> SchemaBuilder.float32();
                    default -> SchemaBuilder.float64();
                };
            case "array" ->
                connectType.equals("map")
                        ? SchemaBuilder.map(
                                map(document, part.at("/items/properties/key"), false),
                                map(document, part.at("/items/properties/value"), false))
                        : SchemaBuilder.array(
                                part.has("prefixItems") ? JSON_TEXT : map(document, part.path("items"), false));
            case "object" ->
                isStruct(part)
                        ? struct(document, part)
                        : SchemaBuilder.map(
                                Schema.STRING_SCHEMA,
                                hasVaryingValues(part)
                                        ? JSON_TEXT
                                        : map(document, part.path("additionalProperties"), false));
            default -> null;
        };
        return builder == null
                ? JSON_TEXT
                : SchemaAttributes.build(builder, attributes(part), isOptional || types.size() < all.size());
    }

    private static JsonNode attributes(JsonNode part) {
        ObjectNode attributes = JsonNodeFactory.instance.objectNode();
        attributes.set(SchemaAttributes.NAME, part.get("title"));
        attributes.set(SchemaAttributes.DOC, part.get("description"));
        attributes.set(SchemaAttributes.VERSION, part.get(SchemaAttributes.VERSION));
        return attributes.set(SchemaAttributes.PARAMETERS, part.get(SchemaAttributes.PARAMETERS));
    }

    /** A converter writes all properties, and marks them with an index. Those of other producers may be absent unless they are required. */
    private SchemaBuilder struct(JsonNode document, JsonNode part) {
        List<String> required =
                part.path("required").valueStream().map(JsonNode::asText).toList();
        List<Map.Entry<String, JsonNode>> properties = part.path("properties")
                .propertyStream()
                .sorted(Comparator.comparingInt(property ->
                        property.getValue().path(JsonPayloadWriter.INDEX).asInt(Integer.MAX_VALUE)))
                .toList();
        SchemaBuilder struct = SchemaBuilder.struct();
        for (Map.Entry<String, JsonNode> property : properties) {
            boolean mayBeAbsent =
                    !property.getValue().has(JsonPayloadWriter.INDEX) && !required.contains(property.getKey());
            struct.field(property.getKey(), map(document, property.getValue(), mayBeAbsent));
        }
        required.stream()
                .distinct()
                .filter(name -> struct.field(name) == null)
                .forEach(name -> struct.field(name, JSON_TEXT));
        return struct;
    }

    private static Schema withDefault(Schema schema, JsonNode value) {
        if (value.isMissingNode() || !ConnectValues.canHaveDefault(schema)) {
            return schema;
        }
        if (value.isNull()) {
            return schema.defaultValue() == null ? schema : ConnectValues.withDefault(schema, null);
        }
        try {
            return ConnectValues.withDefault(
                    schema,
                    JsonPayloadReader.value(
                            schema,
                            value,
                            name -> LOG.warn(
                                    "Leaving the undeclared property {} out of a default of a JSON Schema",
                                    SchemaJson.excerpt(new TextNode(name)))));
        } catch (DataException e) {
            // JSON Schema allows a default that does not fit its schema.
            LOG.warn("Ignoring a default of a JSON Schema: {}", e.getMessage());
            return schema;
        }
    }
}
