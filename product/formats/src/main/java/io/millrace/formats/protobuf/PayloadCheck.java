package io.millrace.formats.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks a payload against a message without building its values. Protobuf's own parser accepts nearly any payload, because it treats a field of
 * the wrong wire type as an unknown one.
 */
final class PayloadCheck {
    private static final List<String> WIRE_TYPES = List.of(
            "a varint",
            "a 64-bit number",
            "a string, bytes or a message",
            "a group",
            "the end of a group",
            "a 32-bit number",
            "the invalid wire type 6",
            "the invalid wire type 7");

    private final Declarations declarations;
    private final CodedInputStream in;
    private final boolean isForDecoding;
    private final Consumer<String> losses;
    private long values;

    private PayloadCheck(
            Declarations declarations, CodedInputStream in, boolean isForDecoding, Consumer<String> losses) {
        this.declarations = declarations;
        this.in = in;
        this.isForDecoding = isForDecoding;
        this.losses = losses;
    }

    static void validate(Declarations declarations, CodedInputStream in, Descriptor message)
            throws SchemaMismatchException {
        new PayloadCheck(declarations, in, false, _ -> {}).message(message, FieldPath.ROOT, 0);
    }

    /** Permits unknown fields, limits the number of values, and reports the strings that the parser would alter. */
    static void checkForDecoding(
            Declarations declarations, CodedInputStream in, Descriptor message, FieldPath path, Consumer<String> losses)
            throws SchemaMismatchException {
        new PayloadCheck(declarations, in, true, losses).message(message, path, 0);
    }

    static SchemaMismatchException tooManyValues(int max) {
        return FieldPath.ROOT.mismatch("has more than " + max + " values");
    }

    /** @param endTag the tag that ends a group; 0 for a message */
    private void message(Descriptor message, FieldPath path, int endTag) throws SchemaMismatchException {
        count(message.getFieldCount()); // decoding gives each field a value, also an absent one
        List<FieldDescriptor> required = declarations.requiredFields(message);
        Set<FieldDescriptor> present = required.isEmpty() ? Set.of() : new HashSet<>();
        FieldPath current = path;
        try {
            for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
                if (tag == 0) {
                    throw path.mismatch("ends inside a group");
                }
                FieldDescriptor field = declarations.field(message, WireFormat.getTagFieldNumber(tag));
                if (field == null) {
                    unknown(message, tag, path);
                    continue;
                }
                current = path.field(Names.key(field));
                field(field, WireFormat.getTagWireType(tag), current);
                current = path;
                if (!required.isEmpty()) {
                    present.add(field);
                }
            }
        } catch (IOException e) {
            boolean isText = String.valueOf(e.getMessage()).contains("UTF-8");
            throw current.mismatch(isText ? "is not valid UTF-8" : "is cut off, or is not Protobuf");
        }
        for (FieldDescriptor field : required) {
            if (!present.contains(field)) {
                throw path.field(field.getName()).mismatch("is required, but missing");
            }
        }
    }

    private void unknown(Descriptor message, int tag, FieldPath path) throws IOException, SchemaMismatchException {
        // An unknown group could hide any number of values.
        if (!isForDecoding || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
            throw path.mismatch("has a field with the number " + WireFormat.getTagFieldNumber(tag) + ", which "
                    + message.getFullName() + " does not declare");
        }
        count(1);
        if (!in.skipField(tag)) {
            throw new InvalidProtocolBufferException("The end of a group has no start");
        }
    }

    private void field(FieldDescriptor field, int wireType, FieldPath path)
            throws IOException, SchemaMismatchException {
        if (wireType == field.getLiteType().getWireType()) {
            value(field, path);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outerLimit = enter();
            while (!in.isAtEnd()) {
                value(field, path);
            }
            in.popLimit(outerLimit);
        } else {
            throw path.mismatch(
                    "has the type " + Names.type(field) + ", but the record has " + WIRE_TYPES.get(wireType));
        }
    }

    private void value(FieldDescriptor field, FieldPath path) throws IOException, SchemaMismatchException {
        count(field.isRepeated() || field.isExtension() ? 1 : 0);
        switch (field.getType()) {
            case MESSAGE -> {
                int outerLimit = enter();
                message(field.getMessageType(), path, 0);
                in.popLimit(outerLimit);
            }
            case GROUP -> message(field.getMessageType(), path, field.getNumber() << 3 | WireFormat.WIRETYPE_END_GROUP);
            case STRING -> {
                if (field.needsUtf8Check()) {
                    in.readStringRequireUtf8();
                } else if (!isForDecoding) {
                    in.skipRawBytes(in.readRawVarint32());
                } else if (!in.readBytes().isValidUtf8()) {
                    losses.accept(path.sentence(ParsedSchema.NOT_UTF8));
                }
            }
            case ENUM -> {
                int number = in.readEnum();
                if (!isForDecoding
                        && field.getEnumType().isClosed()
                        && field.getEnumType().findValueByNumber(number) == null) {
                    throw path.mismatch("has the number " + number + ", which is not in " + Names.type(field));
                }
            }
            default -> in.skipField(field.getNumber() << 3 | field.getLiteType().getWireType());
        }
    }

    /** Limits the input to the bytes of a length-delimited value. The whole payload has a limit already, so they exist. */
    private int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    private void count(int added) throws SchemaMismatchException {
        values += added;
        if (isForDecoding && values > SchemaLimits.VALUES_MAX) {
            throw tooManyValues(SchemaLimits.VALUES_MAX);
        }
    }
}
