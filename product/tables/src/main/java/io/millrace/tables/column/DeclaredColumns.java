package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.formats.avro.AvroSchema;
import io.millrace.formats.protobuf.ProtobufSchema;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.avro.LogicalTypes;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/**
 * Maps a schema of the registry to Iceberg's types. Integers, floats and decimals get their widest type, so that a later version can widen them.
 * Text holds what Iceberg lacks, such as unions and recursion. Structs have the names of the fields, and all ids are 0. Used once.
 */
public final class DeclaredColumns {
    static final int DIGITS_MAX = 38;
    static final Type UNSIGNED_LONG = Types.DecimalType.of(20, 0);

    private static final Type TEXT = Types.StringType.get();
    private static final int DEPTH_MAX = 12;

    /** The records and messages around the one that is being mapped. */
    private final Set<String> outer = new HashSet<>();

    /** A small schema can describe an exponential number of fields. */
    private int fieldsLeft = 2 * ColumnPlanner.FIELDS_MAX;

    private DeclaredColumns() {}

    /**
     * Empty if the schema leaves the type open.
     *
     * @param message the name of a Protobuf message; null for the first
     */
    public static Optional<Type> of(ParsedSchema schema, @Nullable String message)
            throws SchemaMismatchException, JsonProcessingException {
        var columns = new DeclaredColumns();
        return switch (schema) {
            case AvroSchema avro ->
                avro.definition().isUnion() ? Optional.empty() : Optional.of(columns.avro(avro.definition()));
            case ProtobufSchema protobuf ->
                Optional.of(columns.message(protobuf.message(protobuf.messageIndexes(message))));
            default -> {
                JsonNode document = new JsonMapper().readTree(schema.canonical());
                yield columns.json(document, document, 0);
            }
        };
    }

    /** Reads the name of a scalar type that a table can have. */
    public static Optional<Type> named(String name) {
        return name.matches(
                        "(?i)boolean|int|long|double|string|binary|date|timestamp|timestamptz|decimal\\((3[0-8]|[12]?\\d), ?\\d{1,2}\\)")
                ? Optional.<Type>of(Types.fromPrimitiveString(name))
                        .filter(type -> !(type instanceof Types.DecimalType decimal)
                                || (decimal.precision() > 0 && decimal.scale() <= decimal.precision()))
                : Optional.empty();
    }

    /** Returns the type for the values of two versions of a schema. */
    static Type common(Type one, Type other) {
        if (one.equals(other) || (one.isNestedType() && one.typeId() == other.typeId())) {
            return one;
        }
        Set<Type> both = Set.of(one, other);
        return Stream.of(Types.DoubleType.get(), UNSIGNED_LONG)
                .filter(wider -> both.equals(Set.of(Types.LongType.get(), wider)))
                .findFirst()
                .orElse(TEXT);
    }

    static Types.NestedField field(String name, Type type) {
        return Types.NestedField.optional(0, name, type);
    }

    private Type struct(String name, int size, Supplier<List<Types.NestedField>> fields) {
        fieldsLeft -= size;
        if (!outer.isEmpty() && (fieldsLeft < 0 || outer.size() >= DEPTH_MAX || outer.contains(name))) {
            return TEXT;
        }
        outer.add(name);
        Type struct = Types.StructType.of(fields.get());
        outer.remove(name);
        return struct;
    }

    private Type avro(org.apache.avro.Schema type) {
        return switch (type.getLogicalType() == null
                ? ""
                : type.getLogicalType().getName()) {
            case "" -> avroWithoutLogicalType(type);
            case "date" -> Types.DateType.get();
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" -> Types.TimestampType.withZone();
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                Types.TimestampType.withoutZone();
            case "decimal" -> {
                var decimal = (LogicalTypes.Decimal) type.getLogicalType();
                yield decimal.getPrecision() <= DIGITS_MAX
                        ? Types.DecimalType.of(DIGITS_MAX, decimal.getScale())
                        : TEXT;
            }
            default -> TEXT;
        };
    }

    private Type avroWithoutLogicalType(org.apache.avro.Schema type) {
        return switch (type.getType()) {
            case BOOLEAN -> Types.BooleanType.get();
            case INT, LONG -> Types.LongType.get();
            case FLOAT, DOUBLE -> Types.DoubleType.get();
            case BYTES, FIXED -> Types.BinaryType.get();
            case STRING, ENUM, NULL -> TEXT;
            case ARRAY -> Types.ListType.ofOptional(0, avro(type.getElementType()));
            case MAP -> Types.MapType.ofOptional(0, 0, TEXT, avro(type.getValueType()));
            case RECORD ->
                struct(
                        type.getFullName(),
                        type.getFields().size(),
                        () -> type.getFields().stream()
                                .map(each -> field(each.name(), avro(each.schema())))
                                .toList());
            case UNION -> {
                var branches = type.getTypes().stream()
                        .filter(branch -> !branch.isNullable())
                        .toList();
                yield branches.size() == 1 ? avro(branches.getFirst()) : TEXT;
            }
        };
    }

    private Type message(Descriptor message) {
        if (message.getFile().getName().equals("google/protobuf/wrappers.proto")) {
            return protobufValue(message.getField(0));
        }
        return switch (message.getFullName()) {
            case "google.protobuf.Timestamp" -> Types.TimestampType.withZone();
            case "google.type.Date" -> Types.DateType.get();
            case "google.type.TimeOfDay", "confluent.type.Decimal" -> TEXT;
            case String name when name.startsWith("google.protobuf.") -> TEXT;
            case String name ->
                struct(
                        name,
                        message.getFields().size(),
                        () -> message.getFields().stream()
                                .map(each -> field(each.getName(), protobufField(each)))
                                .toList());
        };
    }

    private Type protobufField(FieldDescriptor field) {
        if (field.isMapField()) {
            return Types.MapType.ofOptional(
                    0, 0, TEXT, protobufValue(field.getMessageType().getField(1)));
        }
        return field.isRepeated() ? Types.ListType.ofOptional(0, protobufValue(field)) : protobufValue(field);
    }

    private Type protobufValue(FieldDescriptor field) {
        return switch (field.getType()) {
            case BOOL -> Types.BooleanType.get();
            case FLOAT, DOUBLE -> Types.DoubleType.get();
            case UINT64, FIXED64 -> UNSIGNED_LONG;
            case STRING, ENUM -> TEXT;
            case BYTES -> Types.BinaryType.get();
            case MESSAGE, GROUP -> message(field.getMessageType());
            default -> Types.LongType.get();
        };
    }

    /** Follows references within the document, and choices between null and one type. The values decide about all else. */
    private Optional<Type> json(JsonNode document, JsonNode schema, int depth) {
        if (depth > DEPTH_MAX || --fieldsLeft < 0) {
            return Optional.empty();
        }
        String reference = schema.path("$ref").asText();
        if (reference.startsWith("#/")) {
            return json(document, document.at(reference.substring(1)), depth + 1);
        }
        List<JsonNode> choices = Stream.concat(
                        schema.path("oneOf").valueStream(), schema.path("anyOf").valueStream())
                .filter(choice -> !choice.path("type").asText().equals("null"))
                .toList();
        if (choices.size() == 1 && !schema.has("type")) {
            return json(document, choices.getFirst(), depth + 1);
        }
        JsonNode named = schema.path("type");
        List<String> types = (named.isArray() ? named.valueStream() : Stream.of(named))
                .map(JsonNode::asText)
                .filter(type -> !type.equals("null"))
                .toList();
        return switch (String.join(",", types)) {
            case "boolean" -> Optional.of(Types.BooleanType.get());
            case "integer" -> Optional.of(Types.LongType.get());
            case "number", "integer,number", "number,integer" -> Optional.of(Types.DoubleType.get());
            case "string" ->
                Optional.of(
                        switch (schema.path("format").asText()) {
                            case "date-time" -> Types.TimestampType.withZone();
                            case "date" -> Types.DateType.get();
                            default -> TEXT;
                        });
            case "array" ->
                json(document, schema.path("items"), depth + 1).map(element -> Types.ListType.ofOptional(0, element));
            case "object", "" -> jsonObject(document, schema, depth);
            default -> Optional.of(TEXT);
        };
    }

    private Optional<Type> jsonObject(JsonNode document, JsonNode schema, int depth) {
        if (schema.path("properties").isEmpty()) {
            return schema.path("additionalProperties").isObject() && depth > 0
                    ? json(document, schema.path("additionalProperties"), depth + 1)
                            .map(value -> Types.MapType.ofOptional(0, 0, TEXT, value))
                    : Optional.empty();
        }
        List<Types.NestedField> fields = new ArrayList<>();
        schema.path("properties")
                .forEachEntry((name, property) ->
                        json(document, property, depth + 1).ifPresent(type -> fields.add(field(name, type))));
        return Optional.of(Types.StructType.of(fields));
    }
}
