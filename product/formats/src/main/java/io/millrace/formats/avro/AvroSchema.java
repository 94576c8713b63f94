package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** An Avro schema. A payload of the top-level type {@code bytes} has no length, as in Confluent's serializers. */
public final class AvroSchema implements ParsedSchema {
    private final Schema schema;
    private final String canonical;

    private AvroSchema(Schema schema, String canonical) {
        this.schema = schema;
        this.canonical = canonical;
    }

    /** @param strict also rejects invalid defaults, names and decimals */
    public static ParsedSchema parse(SchemaText text, boolean strict) throws InvalidSchemaException {
        AvroDefinitions definitions = new AvroDefinitions(strict);
        for (SchemaText.Import imported : text.imports()) {
            definitions.addImport(imported);
        }
        Schema schema = definitions.parse(text.text());
        return new AvroSchema(schema, AvroText.canonical(schema, definitions.importedTypes()));
    }

    /** The library's schema, with its imports resolved. Callers must not change it. */
    public Schema definition() {
        return schema;
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return AvroText.normalized(canonical);
    }

    /** The library's comparison ends at the first difference, but ignores documentation and aliases. */
    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof AvroSchema avro
                && schema.equals(avro.schema)
                && AvroText.normalized(schema.toString()).equals(AvroText.normalized(avro.schema.toString()));
    }

    @Override
    public String pretty() {
        return AvroText.pretty(canonical);
    }

    @Override
    public Optional<String> recordName(List<Integer> messageIndexes) {
        return AvroText.isNamed(schema) ? Optional.of(schema.getFullName()) : Optional.empty();
    }

    @Override
    public DeclaredType declaredType(List<Integer> messageIndexes) {
        return AvroDeclaredType.of(schema);
    }

    @Override
    public Map<String, FieldKind> fieldKinds(List<Integer> messageIndexes) {
        Map<String, FieldKind> kinds = new LinkedHashMap<>();
        if (schema.getType() == Schema.Type.RECORD) {
            for (Schema.Field field : schema.getFields()) {
                Set<FieldKind.Type> types = AvroCompatibility.branches(field.schema()).stream()
                        .filter(branch -> !branch.isNullable())
                        .map(AvroSchema::kind)
                        .collect(Collectors.toSet());
                kinds.put(field.name(), FieldKind.of(types, field.schema().isNullable()));
            }
        }
        return kinds;
    }

    private static FieldKind.Type kind(Schema type) {
        return switch (AvroLogicalValues.name(type)) {
            case "decimal", "big-decimal" -> FieldKind.Type.NUMBER;
            case "duration" -> FieldKind.Type.JSON;
            case "" ->
                switch (type.getType()) {
                    case INT, LONG -> FieldKind.Type.INTEGER;
                    case FLOAT, DOUBLE -> FieldKind.Type.NUMBER;
                    case BOOLEAN -> FieldKind.Type.BOOLEAN;
                    case RECORD, ARRAY, MAP -> FieldKind.Type.JSON;
                    default -> FieldKind.Type.TEXT;
                };
            case String name when name.equals("date") || name.contains("time") -> FieldKind.Type.TIME;
            default -> FieldKind.Type.TEXT;
        };
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer) {
        return writer instanceof AvroSchema avro
                ? AvroCompatibility.problems(schema, avro.schema)
                : List.of("The reader's schema is Avro, but the writer's is "
                        + writer.type().label());
    }

    @Override
    public @Nullable Object decode(ByteBuffer payload, List<Integer> messageIndexes, Consumer<String> losses)
            throws SchemaMismatchException {
        return AvroReader.decode(schema, payload, losses);
    }

    @Override
    public void validate(ByteBuffer payload, List<Integer> messageIndexes) throws SchemaMismatchException {
        AvroReader.validate(schema, payload);
    }

    @Override
    public byte[] encode(JsonNode json, List<Integer> messageIndexes, InputNotation notation)
            throws SchemaMismatchException {
        return AvroWriter.encode(schema, json, notation);
    }
}
