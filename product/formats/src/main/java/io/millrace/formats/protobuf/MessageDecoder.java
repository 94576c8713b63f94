package io.millrace.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one record into maps, lists and scalars. An absent field has its default value, or is null if it has none of its own. Only the absent
 * fields of a oneof, and those for which null is a value, are left out. An unknown field appears under its number.
 */
final class MessageDecoder {
    static final String ANY_TYPE = "@type";

    private final Declarations declarations;
    private final int valuesMax;
    private final Consumer<String> losses;
    private int values;

    MessageDecoder(Declarations declarations, int payloadBytes, Consumer<String> losses) {
        this.valuesMax = SchemaLimits.decodedValuesMax(payloadBytes);
        this.declarations = declarations;
        this.losses = losses;
    }

    @Nullable
    Object decode(ByteBuffer payload, Descriptor type, FieldPath path) throws SchemaMismatchException {
        PayloadCheck.checkForDecoding(
                declarations, CodedInputStream.newInstance(payload.duplicate()), type, path, losses);
        try {
            return message(
                    DynamicMessage.newBuilder(type)
                            .mergeFrom(CodedInputStream.newInstance(payload.duplicate()), declarations.extensions())
                            .buildPartial(),
                    path);
        } catch (IOException e) {
            throw path.mismatch("is not valid: " + e.getMessage());
        }
    }

    /** Java holds unsigned integers in signed ones. */
    static Number integer(FieldDescriptor field, Number value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Long.valueOf(Integer.toUnsignedLong(value.intValue()));
            case UINT64, FIXED64 ->
                value.longValue() < 0 ? new BigInteger(Long.toUnsignedString(value.longValue())) : value;
            default -> value;
        };
    }

    private @Nullable Object message(Message message, FieldPath path) throws SchemaMismatchException {
        Descriptor type = message.getDescriptorForType();
        WellKnownType known = WellKnownType.of(type);
        if (known != WellKnownType.NONE && reportUnknownFields(message, path)) {
            return fields(message, path);
        }
        return switch (known) {
            case WRAPPER -> field(message, type.getField(0), path);
            case VALUE -> anyJson(message, path);
            case ANY -> any(message, path);
            default -> {
                Object logical = LogicalValues.read(known, message);
                if (logical instanceof BigDecimal number && LogicalValues.exceedsPrecision(number, message)) {
                    losses.accept(path.sentence("has more digits than its precision, to which clients round it"));
                }
                yield logical == null ? fields(message, path) : logical;
            }
        };
    }

    /** For map entries and well-known types, whose JSON has no place for an unknown field. Returns true if there is one. */
    private boolean reportUnknownFields(Message message, FieldPath path) {
        boolean hasUnknown = !message.getUnknownFields().isEmpty();
        if (hasUnknown) {
            losses.accept(path.sentence("has a field or an enum number that "
                    + message.getDescriptorForType().getFullName() + " does not declare"));
        }
        return hasUnknown;
    }

    private @Nullable Object anyJson(Message value, FieldPath path) throws SchemaMismatchException {
        FieldDescriptor kind =
                value.getOneofFieldDescriptor(value.getDescriptorForType().getOneof(0));
        if (kind == null) {
            losses.accept(path.sentence("has a google.protobuf.Value without a kind, which appears as null"));
            return null;
        }
        Object content = field(value, kind, path);
        if (content instanceof Double number && !Double.isFinite(number)) {
            losses.accept(path.sentence(
                    "has the number " + number + " in a google.protobuf.Value, which appears as a string"));
        }
        return content;
    }

    private Object any(Message any, FieldPath path) throws SchemaMismatchException {
        String url = (String) LogicalValues.field(any, 0);
        Descriptor type = declarations.messageOfUrl(url);
        if (type == null) {
            return fields(any, path);
        }
        ByteString payload = (ByteString) LogicalValues.field(any, 1);
        Object content;
        try {
            content = decode(payload.asReadOnlyByteBuffer(), type, path.field("value"));
        } catch (SchemaMismatchException _) {
            // The record is valid with any bytes here, so they are shown as they are.
            return fields(any, path);
        }
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put(ANY_TYPE, url);
        if (WellKnownType.of(type) == WellKnownType.NONE && content instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> result.put((String) name, value));
        } else {
            result.put("value", content);
        }
        return result;
    }

    private Map<String, @Nullable Object> fields(Message message, FieldPath path) throws SchemaMismatchException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            count();
            boolean isAbsent = field.hasPresence() && !message.hasField(field);
            if (isAbsent && (field.getRealContainingOneof() != null || MessageEncoder.holdsNull(field))) {
                continue;
            }
            boolean isNull = isAbsent && !field.hasDefaultValue();
            fields.put(field.getName(), isNull ? null : field(message, field, path.field(field.getName())));
        }
        if (message.getDescriptorForType().isExtendable()) {
            for (FieldDescriptor field : message.getAllFields().keySet()) {
                if (field.isExtension()) {
                    fields.put(Names.key(field), field(message, field, path.field(Names.key(field))));
                }
            }
        }
        message.getUnknownFields().asMap().forEach((number, field) -> fields.put(number.toString(), unknown(field)));
        return fields;
    }

    private static Object unknown(UnknownFieldSet.Field field) {
        List<Object> all = new ArrayList<>(field.getVarintList());
        all.addAll(field.getFixed32List());
        all.addAll(field.getFixed64List());
        field.getLengthDelimitedList().forEach(bytes -> all.add(bytes.toByteArray()));
        return all.size() == 1 ? all.getFirst() : all;
    }

    private @Nullable Object field(Message message, FieldDescriptor field, FieldPath path)
            throws SchemaMismatchException {
        Object content = message.getField(field);
        if (field.isMapField()) {
            FieldDescriptor key = field.getMessageType().getField(0);
            FieldDescriptor value = field.getMessageType().getField(1);
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (Object element : (List<?>) content) {
                var entry = (Message) element;
                reportUnknownFields(entry, path);
                String name = String.valueOf(value(key, entry.getField(key), path));
                map.put(name, value(value, entry.getField(value), path));
            }
            return map;
        }
        if (content instanceof List<?> elements) {
            List<@Nullable Object> list = new ArrayList<>(elements.size());
            for (Object element : elements) {
                count();
                list.add(value(field, element, path));
            }
            return list;
        }
        return value(field, content, path);
    }

    private @Nullable Object value(FieldDescriptor field, Object value, FieldPath path) throws SchemaMismatchException {
        return switch (value) {
            case Message message -> message(message, path);
            case ByteString bytes -> bytes.toByteArray();
            case EnumValueDescriptor symbol
            when Names.type(field).equals(MessageEncoder.NULL_VALUE) -> {
                if (symbol.getNumber() != 0) {
                    losses.accept(path.sentence(
                            "has a NullValue with the number " + symbol.getNumber() + ", which appears as null"));
                }
                yield null;
            }
            case EnumValueDescriptor symbol -> {
                EnumValueDescriptor declared = field.getEnumType().findValueByNumber(symbol.getNumber());
                yield declared == null ? Integer.valueOf(symbol.getNumber()) : declared.getName();
            }
            case Number number -> integer(field, number);
            default -> value;
        };
    }

    private void count() throws SchemaMismatchException {
        if (++values > valuesMax) {
            throw PayloadCheck.tooManyValues(valuesMax);
        }
    }
}
