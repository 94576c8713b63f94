package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.ValuePath;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;
import org.apache.avro.util.Schemas;

/**
 * Parses one schema after those that it refers to. Checks sizes and names first: Apache Avro's parser recurses for a type that is used
 * before its definition, and does not say where an error is.
 */
final class AvroDefinitions {
    static final int TYPES_MAX = 2_000;
    static final int PARTS_MAX = 50_000;
    private static final int MESSAGE_LENGTH_MAX = 300;
    private static final Set<String> PRIMITIVES =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    private final boolean strict;
    private final SinglePassContext context = new SinglePassContext();
    private final Schema.Parser parser;
    private final Set<String> names = new LinkedHashSet<>();
    private List<String> importedNames = List.of();
    private int parts;

    AvroDefinitions(boolean strict) {
        this.strict = strict;
        // The library's check of defaults takes exponential time.
        this.parser = new Schema.Parser(context).setValidateDefaults(false);
    }

    void addImport(SchemaText.Import imported) throws InvalidSchemaException {
        try {
            parser.parseInternal(checked(imported.text(), false));
        } catch (InvalidSchemaException | RuntimeException e) {
            throw new InvalidSchemaException("In the reference " + imported.name() + ": " + reason(e), e);
        }
    }

    Schema parse(String text) throws InvalidSchemaException {
        importedNames = List.copyOf(names);
        Schema schema;
        try {
            schema = parser.parse(checked(text, strict));
        } catch (RuntimeException e) { // the library reports invalid input with several types
            throw new InvalidSchemaException(reason(e), e);
        }
        if (strict) {
            AvroWriter.checkDefaults(types(names.stream().skip(importedNames.size())));
        }
        return schema;
    }

    /** The named types of the references, in the order of their definitions. */
    List<Schema> importedTypes() {
        return types(importedNames.stream());
    }

    private List<Schema> types(Stream<String> fullNames) {
        return fullNames.map(context::resolved).toList();
    }

    private static String reason(Exception e) {
        return SchemaJson.excerpt(String.valueOf(e.getMessage()), MESSAGE_LENGTH_MAX);
    }

    private String checked(String text, boolean isNew) throws InvalidSchemaException {
        return AvroParserNames.counted(
                type(SchemaJson.read(AvroText.READER, text), new Place("", ValuePath.ROOT, 0, isNew))
                        .toString());
    }

    /** Returns the type, with {@code {"type": "Name"}} replaced by the name: the library rejects that form, which other parsers accept. */
    private JsonNode type(JsonNode json, Place place) throws InvalidSchemaException {
        if (place.depth > SchemaLimits.DEPTH_MAX) {
            throw place.invalid("types are nested more than " + SchemaLimits.DEPTH_MAX + " levels deep");
        }
        if (++parts > PARTS_MAX) {
            throw new InvalidSchemaException(
                    "The schema and its references have more than " + PARTS_MAX + " fields and union branches");
        }
        if (json.isTextual()) {
            checkDefined(json.textValue(), place);
        } else if (json instanceof ArrayNode union) {
            for (int i = 0; i < union.size(); i++) {
                union.set(i, type(union.get(i), place.inner(place.namespace, place.path)));
            }
        } else if (json instanceof ObjectNode object && object.path("type").isTextual()) {
            return definition(object, place);
        } else {
            throw place.invalid(
                    "expected a type, such as \"string\", a union or an object with the name of a \"type\", but found "
                            + (json.isMissingNode() ? "none" : SchemaJson.excerpt(json)));
        }
        return json;
    }

    private JsonNode definition(ObjectNode json, Place place) throws InvalidSchemaException {
        String kind = json.path("type").asText();
        if (place.isNew
                && isDecimal(json)
                && !(json.path("precision").isInt()
                        && (!json.has("scale") || json.path("scale").isInt()))) {
            throw place.invalid("a decimal needs whole numbers without quotes, such as \"precision\": 10, \"scale\": 2."
                    + " Otherwise clients take it for plain bytes");
        }
        switch (kind) {
            case "record", "error" -> fields(json, define(json, place), place);
            case "fixed" -> define(json, place);
            case "enum" -> {
                define(json, place);
                for (JsonNode symbol : json.path("symbols")) {
                    place.name(symbol, "symbol");
                }
            }
            case "array" ->
                json.set("items", type(json.path("items"), place.inner(place.namespace, place.path.then("[]"))));
            case "map" ->
                json.set("values", type(json.path("values"), place.inner(place.namespace, place.path.then("*"))));
            default -> {
                checkDefined(kind, place);
                return PRIMITIVES.contains(kind) ? json : json.path("type");
            }
        }
        return json;
    }

    private static boolean isDecimal(JsonNode json) {
        return json.path("logicalType").asText().equals("decimal")
                && Set.of("bytes", "fixed").contains(json.path("type").asText());
    }

    private void fields(ObjectNode record, String namespace, Place place) throws InvalidSchemaException {
        if (!record.path("fields").isArray()) {
            throw place.invalid("a record needs an array \"fields\"");
        }
        for (JsonNode field : record.path("fields")) {
            Place inner = place.inner(namespace, place.path.then(place.name(field.path("name"), "field name")));
            ((ObjectNode) field).set("type", type(field.path("type"), inner));
            if (place.isNew && isDecimal(field)) {
                throw inner.invalid(
                        "the decimal is declared beside the type, so clients take it for plain bytes. Write"
                                + " \"type\": {\"type\": \"bytes\", \"logicalType\": \"decimal\", \"precision\": 10, \"scale\": 2}");
            }
            if (field.has("order") && !field.path("order").asText().matches("(?i)ascending|descending|ignore")) {
                throw inner.invalid("\"order\" must be ascending, descending or ignore");
            }
        }
    }

    /** Returns the namespace of the type. */
    private String define(JsonNode json, Place place) throws InvalidSchemaException {
        if (!json.path("name").isTextual()) {
            throw place.invalid("the " + json.path("type").asText() + " needs a \"name\"");
        }
        String name = json.path("name").asText();
        String namespace =
                json.path("namespace").isTextual() ? json.path("namespace").asText() : place.namespace;
        int dot = name.lastIndexOf('.');
        if (dot >= 0) {
            namespace = name.substring(0, dot);
            name = name.substring(dot + 1);
        }
        // Namespaces are not checked: Avro before 1.12 accepts any, and connectors derive them from names of hosts.
        place.name(TextNode.valueOf(name), "name");
        String fullName = namespace.isEmpty() ? name : namespace + "." + name;
        if (fullName.length() > Place.NAME_LENGTH_MAX
                || fullName.replace(".", "").isEmpty()) {
            throw place.invalid("a full name must have 1 to " + Place.NAME_LENGTH_MAX + " characters");
        }
        names.add(fullName);
        if (names.size() > TYPES_MAX) {
            throw new InvalidSchemaException(
                    "The schema and its references have more than " + TYPES_MAX + " named types");
        }
        return namespace;
    }

    private void checkDefined(String name, Place place) throws InvalidSchemaException {
        if (!PRIMITIVES.contains(name) && !names.contains(name) && !names.contains(place.namespace + "." + name)) {
            throw place.invalid("the type \"" + SchemaJson.excerpt(name)
                    + "\" is not defined. Define it before its first use, or add a reference to its schema");
        }
    }

    /** Resolves recursive types in one pass. The library makes a pass for each named type, which takes a minute for a large schema. */
    private final class SinglePassContext extends ParseContext {
        private final SchemaResolver.ResolvingVisitor visitor =
                new SchemaResolver.ResolvingVisitor(this::getNamedSchema);

        SinglePassContext() {
            super(NameValidator.NO_VALIDATION);
        }

        @Override
        public Schema resolve(Schema schema) {
            Schemas.visit(
                    AvroText.after(names.stream().map(this::getNamedSchema).toList(), schema), visitor);
            return visitor.getResolved(schema);
        }

        Schema resolved(String fullName) {
            return visitor.getResolved(getNamedSchema(fullName));
        }
    }

    private record Place(String namespace, ValuePath path, int depth, boolean isNew) {
        /** The full name of each nested type repeats the namespace. */
        static final int NAME_LENGTH_MAX = 1_000;

        Place inner(String innerNamespace, ValuePath innerPath) {
            return new Place(innerNamespace, innerPath, depth + 1, isNew);
        }

        String name(JsonNode name, String kind) throws InvalidSchemaException {
            if (!name.isTextual()) {
                throw invalid("a " + kind + " is missing or is not a string");
            }
            if (isNew && !NameValidator.UTF_VALIDATOR.validate(name.textValue()).isOK()) {
                throw invalid("the " + kind + " " + SchemaJson.excerpt(name)
                        + " is invalid. Use letters, digits and underscores, and do not start with a digit");
            }
            return name.textValue();
        }

        InvalidSchemaException invalid(String reason) {
            return new InvalidSchemaException((depth == 0 ? "The schema" : path.subject()) + ": " + reason);
        }
    }
}
