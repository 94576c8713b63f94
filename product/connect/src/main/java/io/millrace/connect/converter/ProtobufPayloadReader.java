package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.WrappersProto;
import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.SchemaAttributes;
import io.millrace.formats.ByteText;
import io.millrace.formats.protobuf.ProtobufSchema;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.schema.MessageChoice;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/**
 * Derives Connect's schemas from the messages of a Protobuf file of any producer, and decodes their payloads.
 *
 * <p>A message of {@link ProtobufDeclaration} gets the schema of its source back. In other messages each field is optional, because any
 * version may add one, and sinks add only optional columns.
 */
final class ProtobufPayloadReader implements PayloadReader {

    /** By name, because Confluent's converter registers the file itself for a key such as a string. */
    private static final Set<String> GOOGLE_WRAPPERS = WrappersProto.getDescriptor().getMessageTypes().stream()
            .map(Descriptor::getFullName)
            .collect(Collectors.toUnmodifiableSet());

    private interface Step {
        @Nullable
        Object read(Object input);
    }

    /** The step of a field takes the message that has the field. Other steps take the value itself. */
    private record Mapping(Schema schema, Step step) {}

    private record MessageUse(Descriptor type, boolean isOptional, Map<String, String> tag) {}

    private final ProtobufSchema file;
    private final boolean hasConfluentsName;
    private final AllowedLosses losses;
    private final Map<MessageUse, Mapping> messages = new HashMap<>();
    private final Set<Descriptor> open = new HashSet<>();

    /** The record that is being read has U+FFFD in a string of proto2, which the parser does not check. */
    private boolean mayHaveReplacedBytes;

    ProtobufPayloadReader(ProtobufSchema file, boolean hasConfluentsName, AllowedLosses losses) {
        this.hasConfluentsName = hasConfluentsName;
        this.losses = losses;
        this.file = file;
    }

    @Override
    public SchemaAndValue read(FramedBytes.Payload payload) throws IOException, SchemaMismatchException {
        MessageChoice choice = payload.message(file);
        String ambiguity = choice.ambiguity();
        if (ambiguity != null && choice.isArbitrary()) {
            throw new DataException(ambiguity);
        }
        if (ambiguity != null && !losses.messageType()) {
            throw AllowedLosses.ambiguous(ambiguity);
        }
        Descriptor type = file.message(choice.indexes());
        Mapping root = message(new MessageUse(type, false, Map.of()));
        Message message = DynamicMessage.parseFrom(type, CodedInputStream.newInstance(payload.bytes()));
        mayHaveReplacedBytes = false;
        Object value = root.step().read(whole(message));
        if (mayHaveReplacedBytes) {
            file.decode(payload.bytes(), choice.indexes(), loss -> {
                if (loss.endsWith(ParsedSchema.NOT_UTF8)) {
                    throw new DataException(loss);
                }
            });
        }
        return new SchemaAndValue(root.schema(), value);
    }

    private Message whole(Object value) {
        var message = (Message) value;
        if (!losses.fields() && !message.getUnknownFields().isEmpty()) {
            throw AllowedLosses.droppedField("the field or value with the number "
                    + Collections.min(message.getUnknownFields().asMap().keySet()) + " in "
                    + message.getDescriptorForType().getFullName());
        }
        return message;
    }

    private boolean isOfConverter(Descriptor type) {
        Map<String, String> params = file.metaParameters(type);
        return params.containsKey(SchemaAttributes.NAME) || params.containsKey(SchemaAttributes.TYPE);
    }

    private boolean followsConfluent(Descriptor type) {
        return hasConfluentsName && !isOfConverter(type);
    }

    private Mapping message(MessageUse use) {
        Mapping mapping = messages.get(use);
        if (mapping != null) {
            return mapping;
        }
        Descriptor type = use.type();
        if (ProtobufJsonValues.describes(type)) {
            if (hasConfluentsName) {
                throw new UnmatchedMappingException(type.getFullName());
            }
            return new Mapping(
                    use.isOptional() ? Schema.OPTIONAL_STRING_SCHEMA : Schema.STRING_SCHEMA,
                    value -> ProtobufJsonValues.read((Message) value).toString());
        }
        // Confluent's converter unwraps only a whole key or value, and there only those are not optional.
        boolean isWrapper = (GOOGLE_WRAPPERS.contains(type.getFullName()) && !(hasConfluentsName && use.isOptional()))
                || ProtobufParameters.WRAPPER.equals(file.metaParameters(type).get(SchemaAttributes.TYPE));
        if (!open.add(type)) {
            throw new DataException("the message " + type.getFullName()
                    + " contains itself, which Connect's schemas cannot express. Use ByteArrayConverter, or "
                    + ConverterSettings.INSTALL);
        }
        try {
            mapping = isWrapper && type.getFieldCount() == 1
                    ? field(type.getField(0), use.isOptional(), Map.of())
                    : struct(use);
        } finally {
            open.remove(type);
        }
        messages.put(use, mapping);
        return mapping;
    }

    private Mapping struct(MessageUse use) {
        Descriptor type = use.type();
        boolean followsConfluent = followsConfluent(type);
        Map<String, String> attributes = new HashMap<>(file.metaParameters(type));
        attributes.putAll(use.tag());
        attributes.putIfAbsent(SchemaAttributes.NAME, followsConfluent ? type.getName() : type.getFullName());
        attributes.remove(SchemaAttributes.NAME, "");
        Map<String, Mapping> fields = new LinkedHashMap<>();
        for (OneofDescriptor oneof : followsConfluent ? type.getRealOneofs() : List.<OneofDescriptor>of()) {
            add(fields, ConfluentProtobufNames.fieldName(oneof), oneof(oneof));
        }
        boolean areOptional =
                followsConfluent || !(isOfConverter(type) || type.getOptions().getMapEntry());
        for (FieldDescriptor field : type.getFields()) {
            if (!followsConfluent || field.getRealContainingOneof() == null) {
                add(
                        fields,
                        file.metaParameters(field).getOrDefault(SchemaAttributes.FIELD_NAME, field.getName()),
                        field(field, areOptional, followsConfluent ? ConfluentProtobufNames.tag(field) : Map.of()));
            }
        }
        return struct(fields, attributes, use.isOptional());
    }

    private static void add(Map<String, Mapping> fields, String name, Mapping field) {
        if (fields.put(name, field) != null) {
            throw new DataException("two fields would have the name '" + name + "'. Rename one in the schema");
        }
    }

    private static Mapping struct(Map<String, Mapping> fields, Map<String, String> attributes, boolean isOptional) {
        SchemaBuilder builder = SchemaBuilder.struct();
        fields.forEach((name, field) -> builder.field(name, field.schema()));
        List<Step> steps = fields.values().stream().map(Mapping::step).toList();
        Schema schema = SchemaAttributes.build(builder, ProtobufParameters.attributes(attributes), isOptional);
        return new Mapping(
                schema,
                message -> ConnectValues.struct(
                        schema, field -> steps.get(field.index()).read(message)));
    }

    private Mapping oneof(OneofDescriptor oneof) {
        Map<String, Mapping> fields = new LinkedHashMap<>();
        oneof.getFields()
                .forEach(field -> fields.put(field.getName(), field(field, true, ConfluentProtobufNames.tag(field))));
        Mapping union = struct(fields, Map.of(SchemaAttributes.NAME, ConfluentProtobufNames.structName(oneof)), true);
        return new Mapping(
                union.schema(),
                message -> ((Message) message).hasOneof(oneof) ? union.step().read(message) : null);
    }

    /** @param isAlwaysOptional makes the schema optional, also if the field always has a value */
    private Mapping field(FieldDescriptor field, boolean isAlwaysOptional, Map<String, String> tag) {
        Map<String, String> params = new LinkedHashMap<>(file.metaParameters(field));
        params.putAll(tag);
        if (field.isRepeated()) {
            return isMap(field) ? map(field, params, isAlwaysOptional) : array(field, params, isAlwaysOptional);
        }
        boolean mayBeAbsent =
                field.hasPresence() && (!field.hasDefaultValue() || followsConfluent(field.getContainingType()));
        boolean isOptional = mayBeAbsent && !field.isRequired() && !params.containsKey(ProtobufParameters.REQUIRED);
        Mapping value = single(field, params, isOptional || isAlwaysOptional, tag);
        Schema schema = ProtobufParameters.withDefault(value.schema(), params);
        return new Mapping(schema, input -> {
            var message = (Message) input;
            return mayBeAbsent && !message.hasField(field)
                    ? ConnectValues.orDefault(schema, null)
                    : value.step().read(message.getField(field));
        });
    }

    private boolean isMap(FieldDescriptor field) {
        if (field.isMapField() || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return field.isMapField();
        }
        Descriptor entry = field.getMessageType();
        return followsConfluent(entry)
                ? ConfluentProtobufNames.isEntry(entry) && entry.getRealOneofs().isEmpty()
                : entry.getFieldCount() == 2
                        && ProtobufParameters.ENTRY.equals(
                                file.metaParameters(entry).get(SchemaAttributes.TYPE));
    }

    private Mapping map(FieldDescriptor field, Map<String, String> params, boolean isOptional) {
        Mapping entry = message(new MessageUse(field.getMessageType(), false, Map.of()));
        Field key = entry.schema().fields().getFirst();
        Field value = entry.schema().fields().getLast();
        SchemaBuilder builder = SchemaBuilder.map(key.schema(), value.schema());
        if (followsConfluent(field.getMessageType())) {
            builder.name(ConfluentProtobufNames.mapName(field.getMessageType()));
        }
        Schema schema = SchemaAttributes.build(builder, ProtobufParameters.attributes(params), isOptional);
        return new Mapping(schema, message -> {
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            List<?> entries = (List<?>) ((Message) message).getField(field);
            for (Object each : entries) {
                var pair = (Struct) Objects.requireNonNull(entry.step().read(whole(each)));
                map.put(pair.getWithoutDefault(key.name()), pair.getWithoutDefault(value.name()));
            }
            // Only in Protobuf's own maps does a later entry replace an earlier one.
            if (map.size() < entries.size() && !field.isMapField() && followsConfluent(field.getMessageType())) {
                throw new UnmatchedMappingException("a list of entries with a repeated key");
            }
            return map;
        });
    }

    private Mapping array(FieldDescriptor field, Map<String, String> params, boolean isOptional) {
        // Confluent's converter puts the attributes of elements on the repeated field.
        Map<String, String> ofElement = new HashMap<>(params);
        Map<String, String> ofArray = new HashMap<>(params);
        ofElement.keySet().retainAll(Set.of(SchemaAttributes.TYPE, Decimal.SCALE_FIELD, ProtobufParameters.PRECISION));
        ofArray.keySet().removeAll(ofElement.keySet());
        Mapping element = single(field, ofElement, followsConfluent(field.getContainingType()), Map.of());
        Schema schema = SchemaAttributes.build(
                SchemaBuilder.array(element.schema()), ProtobufParameters.attributes(ofArray), isOptional);
        return new Mapping(schema, message -> {
            List<@Nullable Object> list = new ArrayList<>();
            ((List<?>) ((Message) message).getField(field))
                    .forEach(each -> list.add(element.step().read(each)));
            return list;
        });
    }

    private Mapping single(
            FieldDescriptor field, Map<String, String> params, boolean isOptional, Map<String, String> tag) {
        JsonNode attributes = ProtobufParameters.attributes(params);
        boolean followsConfluent = followsConfluent(field.getContainingType());
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            SchemaBuilder builder = scalar(field, attributes, followsConfluent);
            if (followsConfluent) {
                ConfluentProtobufNames.describeScalar(field, builder);
            }
            Schema schema = SchemaAttributes.build(builder, attributes, isOptional);
            return new Mapping(schema, value -> readScalar(field, schema, value, followsConfluent));
        }
        String type = field.getMessageType().getFullName();
        boolean lacksScale = type.equals(ProtobufLogicalValues.DECIMAL) && !attributes.has(Decimal.SCALE_FIELD);
        SchemaBuilder logical = switch (type) {
            case ProtobufLogicalValues.DECIMAL ->
                lacksScale && !followsConfluent
                        ? SchemaBuilder.string()
                        : Decimal.builder(attributes.path(Decimal.SCALE_FIELD).asInt());
            case ProtobufLogicalValues.DATE -> Date.builder();
            case ProtobufLogicalValues.TIME -> Time.builder();
            case ProtobufLogicalValues.TIMESTAMP -> Timestamp.builder();
            default -> null;
        };
        if (logical == null) {
            Mapping nested = message(new MessageUse(field.getMessageType(), isOptional, tag));
            return new Mapping(nested.schema(), value -> nested.step().read(whole(value)));
        }
        Schema schema = SchemaAttributes.build(logical, attributes, isOptional);
        if (lacksScale && followsConfluent) {
            return new Mapping(schema, value -> ProtobufLogicalValues.decimal(whole(value)));
        }
        return new Mapping(
                schema,
                value -> ProtobufLogicalValues.isEmptyDate(whole(value))
                        ? ConnectValues.orDefault(schema, null)
                        : ProtobufLogicalValues.read(schema, (Message) value, hasConfluentsName || losses.digits()));
    }

    private static SchemaBuilder scalar(FieldDescriptor field, JsonNode attributes, boolean followsConfluent) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> SchemaBuilder.type(SchemaAttributes.smallInteger(attributes));
            case INT64, SINT64, SFIXED64, UINT32, FIXED32 -> SchemaBuilder.int64();
            case UINT64, FIXED64 -> followsConfluent ? SchemaBuilder.int64() : Decimal.builder(0);
            case FLOAT -> SchemaBuilder.float32();
            case DOUBLE -> SchemaBuilder.float64();
            case BOOL -> SchemaBuilder.bool();
            case BYTES -> SchemaBuilder.bytes();
            default -> SchemaBuilder.string();
        };
    }

    private Object readScalar(FieldDescriptor field, Schema schema, Object value, boolean followsConfluent) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> ConnectValues.integer(schema.type(), (Integer) value);
            case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
            case UINT64, FIXED64 -> readUnsigned((Long) value, followsConfluent);
            case STRING -> {
                mayHaveReplacedBytes |=
                        !field.needsUtf8Check() && ((String) value).indexOf(ByteText.REPLACEMENT_CHARACTER) >= 0;
                yield value;
            }
            case BYTES -> {
                byte[] bytes = ((ByteString) value).toByteArray();
                yield followsConfluent ? ByteBuffer.wrap(bytes) : bytes;
            }
            case ENUM -> {
                var symbol = (EnumValueDescriptor) value;
                yield symbol.getIndex() < 0 && !followsConfluent
                        ? String.valueOf(symbol.getNumber())
                        : symbol.getName();
            }
            default -> value;
        };
    }

    /** Confluent's converter delivers a number of 2^63 or more as a negative one. */
    private static Object readUnsigned(long bits, boolean followsConfluent) {
        if (!followsConfluent) {
            return new BigDecimal(Long.toUnsignedString(bits));
        }
        if (bits < 0) {
            throw new UnmatchedMappingException(Long.toUnsignedString(bits) + ", which would become negative,");
        }
        return bits;
    }
}
