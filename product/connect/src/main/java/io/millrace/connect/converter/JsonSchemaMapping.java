package io.millrace.connect.converter;

import static io.millrace.connect.converter.JsonSchemaKeywords.addsNothing;
import static io.millrace.connect.converter.JsonSchemaKeywords.allowsOnlyStrings;
import static io.millrace.connect.converter.JsonSchemaKeywords.choices;
import static io.millrace.connect.converter.JsonSchemaKeywords.choicesBesideNull;
import static io.millrace.connect.converter.JsonSchemaKeywords.describesMore;
import static io.millrace.connect.converter.JsonSchemaKeywords.hasVaryingValues;
import static io.millrace.connect.converter.JsonSchemaKeywords.isNullable;
import static io.millrace.connect.converter.JsonSchemaKeywords.isObject;
import static io.millrace.connect.converter.JsonSchemaKeywords.isPlain;
import static io.millrace.connect.converter.JsonSchemaKeywords.isStruct;
import static io.millrace.connect.converter.JsonSchemaKeywords.typeOfLiterals;
import static io.millrace.connect.converter.JsonSchemaKeywords.types;
import static io.millrace.connect.converter.JsonSchemaKeywords.without;
import static io.millrace.connect.converter.JsonSchemaKeywords.withoutRestrictions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.converter.JsonSchemaReferences.Target;
import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.OptionalDefaults;
import io.millrace.connect.converter.value.SchemaAttributes;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives Connect's schema from a JSON Schema of any producer. What Connect cannot express becomes a string with the JSON text. */
final class JsonSchemaMapping {
    private static final Logger LOG = LoggerFactory.getLogger(JsonSchemaMapping.class);
    private static final Schema JSON_TEXT =
            SchemaBuilder.string().name("io.millrace.connect.Json").optional().build();

    /** References can multiply the size of a schema. The deeper parts of a larger one become text. */
    private static final int PARTS_MAX = 100_000;

    private static final int SHORTENED_DEPTH = 8;

    private final JsonSchemaReferences references;
    private final InheritedDefaults defaults;
    private final Map<String, Set<String>> replacedByImport = new HashMap<>();

    /** The references of the present file for which the imports have another version. That one may lack properties. */
    private Set<String> replaced = Set.of();

    private final Set<JsonNode> open = Collections.newSetFromMap(new IdentityHashMap<>());
    private final boolean isOfConverter;
    private final boolean hasConfluentsName;
    private int parts;
    private int depthMax = Integer.MAX_VALUE;

    private JsonSchemaMapping(JsonNode root, List<SchemaText.Import> imports, boolean hasConfluentsName)
            throws InvalidSchemaException {
        this.hasConfluentsName = hasConfluentsName;
        Map<String, JsonNode> files = new HashMap<>();
        for (SchemaText.Import each : imports) {
            files.put(each.name(), SchemaJson.read(JsonPayloadReader.EXACT, each.text()));
            replacedByImport.put(each.name(), each.replaced());
        }
        this.references = new JsonSchemaReferences(root.path("$schema").asText(), files, this::countPart);
        this.defaults = new InheritedDefaults(references);
        this.isOfConverter = root.findValue(JsonPayloadWriter.INDEX) != null;
    }

    static JsonPayloadReader reader(SchemaText text, boolean hasConfluentsName, AllowedLosses losses)
            throws InvalidSchemaException {
        JsonNode document = SchemaJson.read(JsonPayloadReader.EXACT, text.text());
        var mapping = new JsonSchemaMapping(document, text.imports(), hasConfluentsName);
        Schema schema = mapping.map(document, document, false);
        for (int depth = SHORTENED_DEPTH; mapping.parts > PARTS_MAX; depth /= 2) {
            mapping.parts = 0;
            mapping.depthMax = depth;
            schema = depth == 0 ? JSON_TEXT : mapping.map(document, document, false);
        }
        if (hasConfluentsName) {
            refuseJsonText(schema, "the value");
        }
        // The defaults of a source's columns stay, so that a sink creates the same columns.
        var defaults = new OptionalDefaults();
        return new JsonPayloadReader(mapping.isOfConverter ? schema : defaults.removeFrom(schema), defaults, losses);
    }

    static boolean isJsonText(Schema schema) {
        return JSON_TEXT.name().equals(schema.name());
    }

    /** Confluent's converter has no JSON text. It maps such parts to structs, or leaves them out. */
    private static void refuseJsonText(Schema schema, String place) {
        if (isJsonText(schema)) {
            throw new UnmatchedMappingException(place + ", which allows values of several types,");
        } else if (schema.type() == Schema.Type.STRUCT) {
            schema.fields().forEach(field -> refuseJsonText(field.schema(), "the property '" + field.name() + "'"));
        } else if (!schema.type().isPrimitive()) {
            refuseJsonText(schema.valueSchema(), place);
        }
    }

    /** Returns false if there are too many. */
    private boolean countPart() {
        return ++parts <= PARTS_MAX;
    }

    private Schema map(JsonNode outer, JsonNode part, boolean mayBeAbsent) {
        JsonNode document = references.documentOf(part, outer);
        if (!countPart() || open.size() > depthMax || !part.isObject() || describesMore(part) || !open.add(part)) {
            return JSON_TEXT;
        }
        boolean isOptional = mayBeAbsent || isNullable(part);
        Schema schema;
        if (part.has("$ref")) {
            schema = referenced(document, part.path("$ref").asText(), isOptional);
        } else if (part.has("allOf")) {
            // Generators mark one branch, although the others then still forbid null.
            boolean namesNull = part.path("allOf")
                    .valueStream()
                    .anyMatch(branch -> isNullable(branch) || types(branch).contains("null"));
            schema = allOf(document, part, isOptional || namesNull);
        } else if (!part.has("type") && (part.has("oneOf") || part.has("anyOf"))) {
            List<JsonNode> others = choicesBesideNull(part);
            boolean hasNull = others.size() < choices(part).size();
            schema = others.size() == 1
                    ? map(document, others.getFirst(), isOptional || hasNull)
                    : choice(document, others, isOptional || hasNull);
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

    /** Confluent's converter has a struct for each choice, also if all branches have one type. */
    private Schema choice(JsonNode document, List<JsonNode> branches, boolean isOptional) {
        if (hasConfluentsName) {
            return JSON_TEXT;
        }
        Schema ofLiterals = map(document, typeOfLiterals(branches), isOptional);
        boolean hasOnlyStrings = isJsonText(ofLiterals)
                && branches.stream().allMatch(branch -> isPlainString(map(document, branch, false)));
        return hasOnlyStrings ? Schema.OPTIONAL_STRING_SCHEMA : ofLiterals;
    }

    private static boolean isPlainString(Schema schema) {
        return schema.type() == Schema.Type.STRING && !isJsonText(schema);
    }

    private Schema referenced(JsonNode document, String reference, boolean isOptional) {
        String file = reference.split("#", 2)[0];
        if (replaced.contains(file)) {
            return JSON_TEXT;
        }
        Target target = references.target(document, reference);
        Set<String> outer = replaced;
        replaced = replacedByImport.getOrDefault(file, outer);
        Schema schema = map(target.document(), target.part(), isOptional);
        replaced = outer;
        return schema;
    }

    /** Joins the properties of all branches and of the part itself, which is how OpenAPI inherits. */
    private Schema allOf(JsonNode document, JsonNode part, boolean isOptional) {
        List<Target> parentsFirst = references.parentsFirst(new Target(document, part));
        List<JsonNode> branches = branches(part, parentsFirst);
        boolean hasNoProperties = parentsFirst.stream()
                .map(Target::part)
                .noneMatch(each -> each.has("properties") || each.has("required"));
        if ((branches.size() == 1 && !isPlain(branches.getFirst())) || hasNoProperties) {
            Schema common = branches.stream()
                    .map(branch -> map(document, branch, isOptional))
                    .reduce(JsonSchemaMapping::forBoth)
                    .orElseThrow();
            return withDefault(common, defaults.ofValue(parentsFirst));
        }
        Map<String, Schema> fields = new LinkedHashMap<>();
        Map<String, Schema> onlyRestricted = new LinkedHashMap<>();
        boolean isObject = isObject(part) || part.path("allOf").valueStream().anyMatch(JsonSchemaKeywords::isObject);
        for (JsonNode branch : branches) {
            Schema schema = isPlain(branch)
                    ? struct(references.documentOf(branch, document), branch)
                    : map(document, branch, false);
            if (schema.type() != Schema.Type.STRUCT) {
                return JSON_TEXT;
            }
            isObject |= !isPlain(branch) && !schema.isOptional();
            for (Field field : schema.fields()) {
                JsonNode property = branch.path("properties").path(field.name());
                boolean isInteger = field.schema().type() == Schema.Type.INT64; // narrows a number, also as a choice
                if (isPlain(branch) && !property.has("type") && !isInteger && addsNothing(property)) {
                    onlyRestricted.putIfAbsent(field.name(), field.schema());
                } else {
                    fields.merge(field.name(), field.schema(), JsonSchemaMapping::forBoth);
                }
            }
        }
        onlyRestricted.forEach(fields::putIfAbsent);
        Map<String, JsonNode> inherited = defaults.ofProperties(parentsFirst);
        fields.replaceAll(
                (name, schema) -> withDefault(schema, inherited.getOrDefault(name, MissingNode.getInstance())));
        if (fields.isEmpty() || (!isObject && branches.stream().allMatch(JsonSchemaKeywords::isPlain))) {
            return JSON_TEXT;
        }
        SchemaBuilder struct = SchemaBuilder.struct();
        fields.forEach(struct::field);
        return SchemaAttributes.build(struct, attributes(part), isOptional || !isObject);
    }

    /** Returns the branches of an allOf that can affect its schema. The part's other keywords are the last one. */
    private static List<JsonNode> branches(JsonNode part, List<Target> parentsFirst) {
        ObjectNode declared = JsonNodeFactory.instance.objectNode();
        parentsFirst.forEach(each -> each.part().path("properties").forEachEntry(declared::set));
        List<JsonNode> branches = new ArrayList<>();
        part.path("allOf")
                .valueStream()
                .map(branch -> withoutRestrictions(branch, declared))
                .filter(branch -> !isPlain(branch) || !addsNothing(branch))
                .forEach(branches::add);
        JsonNode own = withoutRestrictions(without(part, List.of("allOf", "$id", "id")), declared);
        if (branches.isEmpty() || !addsNothing(own)) {
            branches.add(own);
        }
        return branches;
    }

    /** Returns a schema for the values that both allow. The caller decides the default. */
    private static Schema forBoth(Schema one, Schema other) {
        if (EnumSet.of(one.type(), other.type()).equals(EnumSet.of(Schema.Type.INT64, Schema.Type.FLOAT64))) {
            return one.type() == Schema.Type.INT64 ? one : other;
        }
        if (!hasSameContents(one, other)) {
            return JSON_TEXT;
        }
        if (isJsonText(one) != isJsonText(other)) {
            return isJsonText(one) ? other : one;
        }
        return one.isOptional() && !other.isOptional() ? other : one;
    }

    private static boolean hasSameContents(Schema one, Schema other) {
        return one.type() == other.type()
                && switch (one.type()) {
                    case STRUCT -> one.fields().equals(other.fields());
                    case ARRAY -> one.valueSchema().equals(other.valueSchema());
                    case MAP ->
                        one.keySchema().equals(other.keySchema())
                                && one.valueSchema().equals(other.valueSchema());
                    case BYTES ->
                        Objects.equals(one.name(), other.name())
                                && Objects.equals(one.parameters(), other.parameters());
                    default -> true;
                };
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
        if (builder == null) {
            return allowsOnlyStrings(part) ? Schema.OPTIONAL_STRING_SCHEMA : JSON_TEXT;
        }
        return SchemaAttributes.build(builder, attributes(part), isOptional || types.size() < all.size());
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
            var reader = new JsonPayloadReader(schema, new OptionalDefaults(), new AllowedLosses(false, true, false));
            return ConnectValues.withDefault(schema, reader.value(schema, value));
        } catch (DataException e) {
            // JSON Schema allows a default that does not fit its schema.
            LOG.warn("Ignoring a default of a JSON Schema: {}", e.getMessage());
            return schema;
        }
    }
}
