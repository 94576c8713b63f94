package io.millrace.formats.registry;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.formats.schema.ExactNumbers;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.JsonProblems;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaType;
import io.millrace.formats.schema.UnpairedSurrogates;
import io.millrace.formats.schema.ValuePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes JSON with one version of a subject, and puts the schema id in front, as serializers do. Safe for any thread. */
public final class SchemaEncoder {

    private static final JsonMapper MAPPER = JsonMapper.builder(new BoundedJsonFactory())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final VersionedSchema version;
    private final ParsedSchema schema;
    private final List<Integer> messageIndexes;
    private final boolean isMessageChosen;
    private final Set<String> fields;

    private SchemaEncoder(VersionedSchema version, ParsedSchema schema, @Nullable String message)
            throws SchemaMismatchException {
        this.version = version;
        this.schema = schema;
        this.messageIndexes = schema.messageIndexes(message);
        this.isMessageChosen = message != null;
        this.fields = schema.fieldKinds(messageIndexes).keySet();
    }

    /**
     * @param version a number, or {@link RegistryClient#LATEST}
     * @param message the name of a Protobuf message; null for the first one, and for other formats
     * @throws SchemaMismatchException if the schema has no such message, or has rules for writing
     */
    public static SchemaEncoder of(RegistryClient client, String subject, int version, @Nullable String message)
            throws IOException, InvalidSchemaException, SchemaMismatchException {
        return of(client, client.version(subject, version, false), message);
    }

    /** The same for a schema that the caller has found already. */
    public static SchemaEncoder of(RegistryClient client, VersionedSchema found, @Nullable String message)
            throws IOException, InvalidSchemaException, SchemaMismatchException {
        found.source().requireNoWriteRules();
        ParsedSchema schema = SchemaParser.parse(client.withImports(found.source()));
        if (message != null && schema.type() != SchemaType.PROTOBUF) {
            throw new SchemaMismatchException("Only Protobuf has messages to choose from, but the format of subject '"
                    + found.subject() + "' is " + schema.type().label());
        }
        return new SchemaEncoder(found, schema, message);
    }

    /** The encoder for a record that names its Protobuf message. A message that the user has chosen takes precedence. */
    public SchemaEncoder forMessage(String message) throws SchemaMismatchException {
        return isMessageChosen || schema.type() != SchemaType.PROTOBUF
                ? this
                : new SchemaEncoder(version, schema, message);
    }

    public VersionedSchema version() {
        return version;
    }

    public ParsedSchema schema() {
        return schema;
    }

    /** Empty unless the schema is Protobuf. */
    public List<Integer> messageIndexes() {
        return messageIndexes;
    }

    private byte[] encode(JsonNode json, InputNotation notation) throws SchemaMismatchException {
        if (notation.options().ignoresUnknownFields() && !fields.isEmpty() && json instanceof ObjectNode object) {
            object.retain(fields);
        }
        requireStorable(json, ValuePath.ROOT);
        try {
            return FramedBytes.withPrefix(version.id(), messageIndexes, schema.encode(json, messageIndexes, notation));
        } catch (SchemaMismatchException e) {
            if (fields.isEmpty()
                    || e.field()
                            .filter(name -> json.has(name) && !fields.contains(name))
                            .isEmpty()) {
                throw e;
            }
            throw new SchemaMismatchException(
                    e.getMessage()
                            + notation.advice("To leave out fields that the schema lacks, add --ignore-unknown-fields"),
                    e);
        }
    }

    /** Rejects the values that the format would replace by others. */
    private void requireStorable(JsonNode json, ValuePath path) throws SchemaMismatchException {
        if (json.isTextual()) {
            requireUtf8(json.textValue(), path);
        } else if (json.isDouble() && !Double.isFinite(json.doubleValue()) && schema.type() == SchemaType.JSON) {
            throw new SchemaMismatchException(
                    path.subject() + " is " + json.asText() + ", which JSON cannot hold. Use a number or null");
        }
        for (int i = 0; json.isArray() && i < json.size(); i++) {
            requireStorable(json.get(i), path.then("[]"));
        }
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            requireUtf8(field.getKey(), path);
            requireStorable(field.getValue(), path.then(field.getKey()));
        }
    }

    private static void requireUtf8(String text, ValuePath path) throws SchemaMismatchException {
        Optional<String> problem = UnpairedSurrogates.problem(text);
        if (problem.isPresent()) {
            throw new SchemaMismatchException(path.subject() + " " + problem.get());
        }
    }

    public byte[] encode(String text) throws SchemaMismatchException {
        return encode(text, new InputNotation());
    }

    /** Encodes the text of a JSON value. If the schema is that of a string, the quotes may be left out. */
    public byte[] encode(String text, InputNotation notation) throws SchemaMismatchException {
        try {
            return encode(parse(text), notation);
        } catch (SchemaMismatchException asJson) {
            String stripped = text.strip();
            if (!stripped.isEmpty() && "{[\"".indexOf(stripped.charAt(0)) >= 0) {
                throw asJson;
            }
            try {
                return encode(TextNode.valueOf(text), notation);
            } catch (SchemaMismatchException asString) {
                asJson.addSuppressed(asString);
                throw asJson;
            }
        }
    }

    private static JsonNode parse(String text) throws SchemaMismatchException {
        if (text.isBlank()) {
            throw new SchemaMismatchException("Expected JSON, but the text is empty");
        }
        try (JsonParser json = new ExactNumbers(MAPPER.createParser(text))) {
            return MAPPER.readValue(json, JsonNode.class);
        } catch (JacksonException e) {
            throw new SchemaMismatchException(
                    "Invalid JSON" + place(e.getLocation()) + ": " + JsonProblems.describe(e), e);
        } catch (NumberFormatException e) {
            throw new SchemaMismatchException("Invalid JSON: " + JsonProblems.describe(e), e);
        } catch (IOException e) {
            throw new UncheckedIOException("reading JSON from memory", e);
        }
    }

    private static String place(@Nullable JsonLocation location) {
        if (location == null || location.getColumnNr() < 1) {
            return "";
        }
        String line = location.getLineNr() > 1 ? "line " + location.getLineNr() + ", " : "";
        return " at " + line + "column " + location.getColumnNr();
    }
}
