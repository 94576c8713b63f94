package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12. */
public final class JsonSchema implements ParsedSchema {
    private final String canonical;
    private final Optional<String> title;
    /** Null if a registered schema cannot be linked, for example because it refers to a URL. Its records can still be decoded. */
    private final @Nullable JsonValidator validator;

    private final String fault;

    private JsonSchema(JsonNode document, @Nullable JsonValidator validator, String fault) {
        this.canonical = document.toString();
        this.title = Optional.ofNullable(document.path("title").textValue());
        this.validator = validator;
        this.fault = fault;
    }

    /** @param strict checks the schema against its meta-schema, and rejects one that cannot validate records */
    public static ParsedSchema parse(SchemaText text, boolean strict) throws InvalidSchemaException {
        JsonNode document = JsonValues.readSchema(text.text());
        if (!document.isObject() && !document.isBoolean()) {
            throw new InvalidSchemaException(
                    "A JSON Schema must be an object or a boolean, but is " + SchemaJson.excerpt(document));
        }
        if (strict) {
            MetaSchemas.check(document, text.text().length());
        }
        try {
            LinkedSchema linked = JsonLinker.link(new JsonDocuments(document, text.imports()), strict);
            return new JsonSchema(document, new JsonValidator(linked), "");
        } catch (InvalidSchemaException e) {
            if (strict) {
                throw e;
            }
            return new JsonSchema(document, null, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return SchemaJson.sorted(JsonValues.readAgain(canonical)).toString();
    }

    @Override
    public String pretty() {
        return SchemaJson.pretty(JsonValues.readAgain(canonical));
    }

    @Override
    public Optional<String> recordName(List<Integer> messageIndexes) {
        return title;
    }

    @Override
    public DeclaredType declaredType(List<Integer> messageIndexes) {
        return validator == null
                ? DeclaredType.NONE
                : JsonDeclaredType.of(
                        validator.schema(), List.of(validator.schema().root()));
    }

    @Override
    public Map<String, FieldKind> fieldKinds(List<Integer> messageIndexes) {
        return validator == null ? Map.of() : validator.schema().fieldKinds();
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer) {
        if (!(writer instanceof JsonSchema json)) {
            return List.of("The reader's schema is a JSON Schema, but the writer's is "
                    + writer.type().label());
        }
        if (validator == null) {
            return List.of("The reader's schema cannot be compared. " + fault);
        }
        if (json.validator == null) {
            return List.of("The writer's schema cannot be compared. " + json.fault);
        }
        return JsonCompatibility.problems(validator, json.validator);
    }

    /** Does not check the record against the schema: a record that breaks it is still readable. */
    @Override
    public @Nullable Object decode(ByteBuffer payload, List<Integer> messageIndexes, Consumer<String> losses)
            throws SchemaMismatchException {
        return JsonValues.readPlain(payload);
    }

    @Override
    public void validate(ByteBuffer payload, List<Integer> messageIndexes) throws SchemaMismatchException {
        if (validator == null) {
            throw new SchemaMismatchException("The schema cannot validate records. " + fault);
        }
        Optional<JsonValidator.Violation> violation =
                validator.check(JsonValues.readExact(payload), payload.remaining());
        if (violation.isPresent()) {
            throw new SchemaMismatchException(
                    violation.get().path().subject() + ": " + violation.get().reason(),
                    violation.get().field(),
                    null);
        }
    }

    @Override
    public byte[] encode(JsonNode json, List<Integer> messageIndexes, InputNotation notation)
            throws SchemaMismatchException {
        byte[] payload = json.toString().getBytes(StandardCharsets.UTF_8);
        validate(ByteBuffer.wrap(payload), messageIndexes);
        return payload;
    }
}
