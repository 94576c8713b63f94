package io.millrace.rest.otlp;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** Reads OTLP's Protobuf messages in parts. */
final class OtlpProtobuf {
    /** Protobuf's parser has the same limit. */
    static final int DEPTH_MAX = 100;

    /** Each nested message is written with a buffer of its own. */
    static final int BUFFER_BYTES = 32;

    interface Visitor {
        void visit(ByteString message) throws IOException;
    }

    /** A message has more than {@link #DEPTH_MAX} levels. */
    static final class TooManyLevelsException extends InvalidProtocolBufferException {
        private static final long serialVersionUID = 1;

        TooManyLevelsException() {
            super("it has more than " + DEPTH_MAX + " levels");
        }
    }

    private OtlpProtobuf() {}

    /** Replaces invalid UTF-8 with U+FFFD. Exporters pass on any bytes of a log file, and drop all entries of a refused request. */
    static <T> T parse(Parser<T> parser, Descriptor type, ByteString message) throws IOException {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException _) {
            // Only a single array is read without a copy for each level.
            return parser.parseFrom(withValidStrings(type, UnsafeByteOperations.unsafeWrap(message.toByteArray()), 0));
        }
    }

    private static ByteString withValidStrings(Descriptor type, ByteString message, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new TooManyLevelsException();
        }
        CodedInputStream input = open(message);
        ByteString.Output bytes = ByteString.newOutput();
        var out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        while (!input.isAtEnd()) {
            int start = input.getTotalBytesRead();
            int tag = input.readTag();
            FieldDescriptor field = hasLength(tag) ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)) : null;
            if (field != null && field.getType() == FieldDescriptor.Type.STRING) {
                out.writeString(field.getNumber(), input.readString());
            } else if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                out.writeBytes(
                        field.getNumber(), withValidStrings(field.getMessageType(), input.readBytes(), depth + 1));
            } else {
                skip(input, tag);
                out.writeRawBytes(message.substring(start, input.getTotalBytesRead()));
            }
        }
        out.flush();
        return bytes.toByteString();
    }

    /** Protobuf merges the occurrences of a field that is not repeated. */
    static ByteString merged(ByteString message, int field) throws IOException {
        ByteString.Output all = ByteString.newOutput();
        forEach(message, field, each -> each.writeTo(all));
        return all.toByteString();
    }

    static void forEach(ByteString message, int field, Visitor visitor) throws IOException {
        CodedInputStream input = open(message);
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field && hasLength(tag)) {
                visitor.visit(input.readBytes());
            } else {
                skip(input, tag);
            }
        }
    }

    private static CodedInputStream open(ByteString message) {
        CodedInputStream input = message.newCodedInput();
        input.enableAliasing(true);
        return input;
    }

    private static boolean hasLength(int tag) {
        return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    private static void skip(CodedInputStream input, int tag) throws IOException {
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !input.skipField(tag)) {
            throw new InvalidProtocolBufferException("it has a group");
        }
    }
}
