package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Utf8;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.SchemaAttributes;
import io.millrace.formats.registry.FramedBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives Connect's schema from an Avro schema of any producer, and decodes its payloads. */
final class AvroPayloadReader implements PayloadReader {
    private static final Logger LOG = LoggerFactory.getLogger(AvroPayloadReader.class);
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ENUM = AvroDeclaration.NAMESPACE + "Enum";

    private interface Step {
        @Nullable
        Object read(AvroValueInput in) throws IOException;
    }

    private record Mapping(Schema schema, Step step) {}

    private record RecordUse(String name, boolean isOptional) {}

    private final Set<String> openRecords = new HashSet<>();
    private final Map<RecordUse, Mapping> records = new HashMap<>();
    private final Mapping root;
    private final boolean isRawBytes;

    private final boolean hasConfluentsName;

    AvroPayloadReader(org.apache.avro.Schema avro, boolean hasConfluentsName) {
        this.hasConfluentsName = hasConfluentsName;
        root = map(avro, false);
        isRawBytes = avro.getType() == org.apache.avro.Schema.Type.BYTES;
    }

    @Override
    public SchemaAndValue read(FramedBytes.Payload payload) throws IOException {
        byte[] bytes = Utils.toArray(payload.bytes());
        if (isRawBytes) {
            return new SchemaAndValue(root.schema(), toConnect(root.schema(), bytes));
        }
        var in = new AvroValueInput(bytes);
        Object value = root.step().read(in);
        if (!in.decoder().isEnd()) {
            throw new DataException("it has more bytes than its schema describes");
        }
        return new SchemaAndValue(root.schema(), value);
    }

    private Mapping map(org.apache.avro.Schema avro, boolean isOptional) {
        Mapping mapping = withoutDefault(avro, isOptional);
        Object ownDefault = avro.getObjectProp(SchemaAttributes.DEFAULT);
        return ownDefault == null || !ConnectValues.canHaveDefault(mapping.schema())
                ? mapping
                : withDefault(mapping, () -> new org.apache.avro.Schema.Field("value", avro, null, ownDefault));
    }

    private Mapping withoutDefault(org.apache.avro.Schema avro, boolean isOptional) {
        return switch (avro.getType()) {
            case UNION -> union(avro.getTypes());
            case RECORD -> record(avro, isOptional);
            case ARRAY -> isEntry(avro.getElementType()) ? entries(avro, isOptional) : array(avro, isOptional);
            case MAP -> {
                var key = new Mapping(Schema.STRING_SCHEMA, AvroPayloadReader::readString);
                yield keyed(key, map(avro.getValueType(), false), attributes(avro), isOptional);
            }
            case NULL -> new Mapping(Schema.OPTIONAL_STRING_SCHEMA, _ -> null);
            default -> {
                JsonNode attributes = attributes(avro);
                SchemaBuilder builder = primitive(avro, attributes);
                if (hasConfluentsName && builder.name() == null) {
                    describeNamedType(avro, builder, attributes);
                }
                Schema schema = SchemaAttributes.build(builder, attributes, isOptional);
                yield new Mapping(schema, in -> toConnect(schema, readPrimitive(avro, schema.type(), in)));
            }
        };
    }

    private Object toConnect(Schema schema, Object physical) {
        Object value = ConnectValues.toLogical(schema, physical);
        return hasConfluentsName && value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    }

    /** A sink that writes Avro with Confluent's library restores enums and fixed types from these parameters. */
    private static void describeNamedType(org.apache.avro.Schema avro, SchemaBuilder builder, JsonNode attributes) {
        if (avro.getType() == org.apache.avro.Schema.Type.ENUM) {
            builder.parameter(ENUM, avro.getFullName());
            avro.getEnumSymbols().forEach(symbol -> builder.parameter(ENUM + '.' + symbol, symbol));
        } else if (avro.getType() == org.apache.avro.Schema.Type.FIXED) {
            builder.parameter(AvroDeclaration.FIXED_SIZE, String.valueOf(avro.getFixedSize()));
        } else {
            return;
        }
        builder.name(attributes.path(SchemaAttributes.NAME).asText(avro.getFullName()));
    }

    private static JsonNode attributes(org.apache.avro.Schema avro) {
        Map<String, Object> attributes = new HashMap<>(avro.getObjectProps());
        attributes
                .keySet()
                .retainAll(Set.of(
                        SchemaAttributes.NAME,
                        SchemaAttributes.DOC,
                        SchemaAttributes.VERSION,
                        SchemaAttributes.PARAMETERS,
                        SchemaAttributes.TYPE));
        return JSON.valueToTree(attributes);
    }

    private static SchemaBuilder primitive(org.apache.avro.Schema avro, JsonNode attributes) {
        return switch (attributes.has(SchemaAttributes.NAME) ? null : LogicalTypes.fromSchemaIgnoreInvalid(avro)) {
            case LogicalTypes.Decimal decimal
            when decimal.getPrecision() == AvroDeclaration.PRECISION_DEFAULT -> Decimal.builder(decimal.getScale());
            case LogicalTypes.Decimal decimal ->
                Decimal.builder(decimal.getScale())
                        .parameter(AvroDeclaration.PRECISION, String.valueOf(decimal.getPrecision()));
            case LogicalTypes.Date _ -> Date.builder();
            case LogicalTypes.TimeMillis _ -> Time.builder();
            case LogicalTypes.TimestampMillis _ -> Timestamp.builder();
            case null, default ->
                SchemaBuilder.type(
                        switch (avro.getType()) {
                            case INT -> SchemaAttributes.smallInteger(attributes);
                            case LONG -> Schema.Type.INT64;
                            case FLOAT -> Schema.Type.FLOAT32;
                            case DOUBLE -> Schema.Type.FLOAT64;
                            case BOOLEAN -> Schema.Type.BOOLEAN;
                            case BYTES, FIXED -> Schema.Type.BYTES;
                            default -> Schema.Type.STRING;
                        });
        };
    }

    private static Object readPrimitive(org.apache.avro.Schema avro, Schema.Type type, AvroValueInput in)
            throws IOException {
        return switch (avro.getType()) {
            case INT, LONG -> ConnectValues.integer(type, in.decoder().readLong());
            case FLOAT -> in.decoder().readFloat();
            case DOUBLE -> in.decoder().readDouble();
            case BOOLEAN -> in.decoder().readBoolean();
            case BYTES -> in.readBytes();
            case FIXED -> in.readFixed(avro.getFixedSize());
            case ENUM ->
                avro.getEnumSymbols().get(in.readIndex(avro.getEnumSymbols().size()));
            default -> readString(in);
        };
    }

    private static String readString(AvroValueInput in) throws IOException {
        byte[] bytes = in.readBytes();
        if (!Utf8.isWellFormed(bytes)) {
            throw new DataException("the string is not valid UTF-8. Declare it as bytes in the producer's schema");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** A union of several types is a struct with one optional field for each. */
    private Mapping union(List<org.apache.avro.Schema> branches) {
        List<org.apache.avro.Schema> types =
                branches.stream().filter(branch -> !branch.isNullable()).toList();
        boolean isOptional = types.size() < branches.size();
        if (types.size() == 1) {
            Mapping only = map(types.getFirst(), isOptional);
            int index = branches.indexOf(types.getFirst());
            return new Mapping(
                    only.schema(),
                    in -> in.readIndex(branches.size()) == index ? only.step().read(in) : null);
        }
        SchemaBuilder builder = SchemaBuilder.struct().name(AvroDeclaration.UNION);
        List<Step> steps = new ArrayList<>();
        for (org.apache.avro.Schema type : types) {
            Mapping member = map(type, true);
            builder.field(builder.field(type.getName()) == null ? type.getName() : type.getFullName(), member.schema());
            steps.add(member.step());
        }
        Schema schema = (isOptional ? builder.optional() : builder).build();
        List<Integer> positions = branches.stream().map(types::indexOf).toList();
        return new Mapping(schema, in -> {
            int position = positions.get(in.readIndex(positions.size()));
            return position < 0
                    ? null
                    : new Struct(schema)
                            .put(
                                    schema.fields().get(position),
                                    steps.get(position).read(in));
        });
    }

    private Mapping record(org.apache.avro.Schema avro, boolean isOptional) {
        var use = new RecordUse(avro.getFullName(), isOptional);
        Mapping known = records.get(use);
        if (known != null) {
            return known;
        }
        JsonNode attributes = attributes(avro);
        SchemaBuilder builder = SchemaBuilder.struct();
        if (!attributes.has(SchemaAttributes.NAME) && !use.name().startsWith(AvroDeclaration.UNNAMED)) {
            builder.name(use.name());
        }
        List<Mapping> fields = fields(avro);
        for (org.apache.avro.Schema.Field field : avro.getFields()) {
            builder.field(
                    Objects.toString(field.getProp(SchemaAttributes.FIELD_NAME), field.name()),
                    fields.get(field.pos()).schema());
        }
        Schema schema = SchemaAttributes.build(builder, attributes, isOptional);
        var mapping = new Mapping(
                schema,
                in -> ConnectValues.struct(
                        schema, field -> fields.get(field.index()).step().read(in)));
        records.put(use, mapping);
        return mapping;
    }

    private List<Mapping> fields(org.apache.avro.Schema record) {
        if (!openRecords.add(record.getFullName())) {
            throw new DataException("the record " + record.getFullName()
                    + " contains itself, which Connect's schemas cannot express. Use ByteArrayConverter, or "
                    + ConverterSettings.INSTALL);
        }
        List<Mapping> fields = record.getFields().stream().map(this::field).toList();
        openRecords.remove(record.getFullName());
        return fields;
    }

    /** Avro's default is for records that lack the field. In Connect it would also replace null, so an optional field keeps only Connect's own. */
    private Mapping field(org.apache.avro.Schema.Field field) {
        Mapping mapping = map(field.schema(), false);
        return field.hasDefaultValue()
                        && !mapping.schema().isOptional()
                        && ConnectValues.canHaveDefault(mapping.schema())
                ? withDefault(mapping, () -> field)
                : mapping;
    }

    /** Encodes the default of a field and decodes it again, so that it is converted like any value. */
    private static Mapping withDefault(Mapping mapping, Supplier<org.apache.avro.Schema.Field> declaration) {
        try {
            org.apache.avro.Schema.Field field = declaration.get();
            var bytes = new ByteArrayOutputStream();
            new GenericDatumWriter<>(field.schema())
                    .write(
                            GenericData.get().getDefaultValue(field),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
            Object value = mapping.step().read(new AvroValueInput(bytes.toByteArray()));
            return new Mapping(ConnectValues.withDefault(mapping.schema(), value), mapping.step());
        } catch (IOException | AvroRuntimeException | DataException e) {
            // Other registries accept invalid defaults, and records do not depend on them.
            LOG.warn("Ignoring an invalid default of an Avro schema: {}", e.getMessage());
            return mapping;
        }
    }

    private Mapping array(org.apache.avro.Schema avro, boolean isOptional) {
        Mapping element = map(avro.getElementType(), false);
        return new Mapping(
                SchemaAttributes.build(SchemaBuilder.array(element.schema()), attributes(avro), isOptional), in -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    in.readElements(() -> list.add(element.step().read(in)));
                    return list;
                });
    }

    private static boolean isEntry(org.apache.avro.Schema element) {
        return element.getType() == org.apache.avro.Schema.Type.RECORD
                && element.getFields().size() == 2
                && (element.getFullName().equals(AvroDeclaration.NAMESPACE + AvroDeclaration.MAP_ENTRY)
                        || AvroDeclaration.MAP_ENTRY.equals(element.getProp(AvroDeclaration.INTERNAL_TYPE)));
    }

    private Mapping entries(org.apache.avro.Schema avro, boolean isOptional) {
        List<Mapping> parts = fields(avro.getElementType());
        return keyed(parts.getFirst(), parts.getLast(), attributes(avro), isOptional);
    }

    private static Mapping keyed(Mapping key, Mapping value, JsonNode attributes, boolean isOptional) {
        return new Mapping(
                SchemaAttributes.build(SchemaBuilder.map(key.schema(), value.schema()), attributes, isOptional), in -> {
                    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
                    in.readElements(
                            () -> map.put(key.step().read(in), value.step().read(in)));
                    return map;
                });
    }
}
