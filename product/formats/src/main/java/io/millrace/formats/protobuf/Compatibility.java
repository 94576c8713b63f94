package io.millrace.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.millrace.formats.schema.LogicalMeanings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Compares two files by the rules for updating a message type in Protobuf's language guide. Messages match by name, and fields by number. */
final class Compatibility {
    private static final int PROBLEMS_MAX = 100;

    private static final List<Set<FieldDescriptor.Type>> INTERCHANGEABLE = List.of(
            Set.of(
                    FieldDescriptor.Type.INT32,
                    FieldDescriptor.Type.UINT32,
                    FieldDescriptor.Type.INT64,
                    FieldDescriptor.Type.UINT64,
                    FieldDescriptor.Type.BOOL),
            Set.of(
                    FieldDescriptor.Type.INT32,
                    FieldDescriptor.Type.UINT32,
                    FieldDescriptor.Type.INT64,
                    FieldDescriptor.Type.UINT64,
                    FieldDescriptor.Type.ENUM),
            Set.of(FieldDescriptor.Type.SINT32, FieldDescriptor.Type.SINT64),
            Set.of(FieldDescriptor.Type.STRING, FieldDescriptor.Type.BYTES),
            Set.of(FieldDescriptor.Type.FIXED32, FieldDescriptor.Type.SFIXED32),
            Set.of(FieldDescriptor.Type.FIXED64, FieldDescriptor.Type.SFIXED64));

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<String> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    /** A queue, because a chain of messages can be longer than the stack is deep. */
    private final Deque<Pair> pending = new ArrayDeque<>();

    private final Function<FieldDescriptor, Map<String, String>> readerParameters;
    private final Function<FieldDescriptor, Map<String, String>> writerParameters;

    private Compatibility(
            Function<FieldDescriptor, Map<String, String>> readerParameters,
            Function<FieldDescriptor, Map<String, String>> writerParameters) {
        this.readerParameters = readerParameters;
        this.writerParameters = writerParameters;
    }

    /** The functions return the {@code params} of a field's option {@code confluent.field_meta}. */
    static List<String> problems(
            FileDescriptor reader,
            Function<FieldDescriptor, Map<String, String>> readerParameters,
            FileDescriptor writer,
            Function<FieldDescriptor, Map<String, String>> writerParameters) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return List.of("The package is '" + reader.getPackage() + "' in the reader, but '" + writer.getPackage()
                    + "' in the writer");
        }
        var check = new Compatibility(readerParameters, writerParameters);
        Map<String, Descriptor> readable = new HashMap<>();
        Names.messages(reader).forEach(message -> readable.put(message.getFullName(), message));
        for (Descriptor written : Names.messages(writer)) {
            Descriptor read = readable.get(written.getFullName());
            if (written.getOptions().getMapEntry()) {
                continue;
            }
            if (read == null) {
                check.problems.add("Message '" + written.getFullName() + "' of the writer is missing in the reader");
            } else {
                check.enqueue(read, written);
            }
        }
        while (!check.pending.isEmpty() && check.problems.size() < PROBLEMS_MAX) {
            Pair pair = check.pending.remove();
            check.compare(pair.reader(), pair.writer());
        }
        return check.problems.stream().limit(PROBLEMS_MAX).toList();
    }

    private void enqueue(Descriptor reader, Descriptor writer) {
        var pair = new Pair(reader, writer);
        if (!reader.equals(writer) && seen.add(pair)) {
            pending.add(pair);
        }
    }

    private void compare(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                add(read, "is required in the reader, but " + (written == null ? "missing" : "not") + " in the writer");
            }
            if (written != null) {
                compare(read, written);
            }
        }
        for (FieldDescriptor written : writer.getFields()) {
            if (reader.findFieldByNumber(written.getNumber()) == null && written.isRequired()) {
                add(written, "is required in the writer, but missing in the reader");
            }
        }
        reader.getRealOneofs().forEach(oneof -> compareExclusion(oneof, writer));
        writer.getRealOneofs().forEach(oneof -> compareMembers(oneof, reader));
    }

    private void compare(FieldDescriptor read, FieldDescriptor written) {
        if (!isReadable(read, written)) {
            add(read, "has the type " + type(read) + " in the reader, but " + type(written) + " in the writer");
        } else if (read.isRepeated() != written.isRepeated() && (read.isPackable() || written.isPackable())) {
            add(
                    read,
                    "is repeated only in the " + (read.isRepeated() ? "reader" : "writer")
                            + ". That is compatible only for strings, bytes and messages");
        } else if (read.getJavaType() == JavaType.MESSAGE && !(isWrapper(read) && isWrapper(written))) {
            enqueue(read.getMessageType(), written.getMessageType());
        } else {
            LogicalMeanings.problem(meaning(read, readerParameters), meaning(written, writerParameters))
                    .ifPresent(reason -> add(read, "changes its meaning: " + reason));
        }
    }

    /** A wrapper such as {@code Int64Value} is a scalar that can be null, so its field can have a logical type. */
    private static boolean isWrapper(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE
                && field.getMessageType().getFile().getName().equals("google/protobuf/wrappers.proto");
    }

    private static String meaning(FieldDescriptor field, Function<FieldDescriptor, Map<String, String>> parameters) {
        try {
            Map<String, String> all = field.toProto().hasOptions() ? parameters.apply(field) : Map.of();
            return LogicalMeanings.ofConnect(
                    all.getOrDefault("connect.name", ""), Optional.ofNullable(all.get("connect.parameters.scale")));
        } catch (IllegalArgumentException invalidOption) {
            // A schema may use the option without importing it. No converter finds a logical type in an invalid one.
            return "";
        }
    }

    private static boolean isReadable(FieldDescriptor read, FieldDescriptor written) {
        if (read.getType() != written.getType()) {
            return (read.getType() == FieldDescriptor.Type.BYTES && written.getType() == FieldDescriptor.Type.MESSAGE)
                    || INTERCHANGEABLE.stream()
                            .anyMatch(types -> types.contains(read.getType()) && types.contains(written.getType()));
        }
        return read.getJavaType() != JavaType.MESSAGE
                || read.isMapField()
                || written.isMapField()
                || Names.type(read).equals(Names.type(written))
                || nameInPackage(read.getMessageType()).equals(nameInPackage(written.getMessageType()));
    }

    /** An imported message may move to another package, because records do not contain its name. */
    private static String nameInPackage(Descriptor message) {
        String packageName = message.getFile().getPackage();
        return message.getFullName().substring(packageName.isEmpty() ? 0 : packageName.length() + 1);
    }

    /** A reader keeps only the last field of a oneof, so the writer must not be able to set two of them. */
    private void compareExclusion(OneofDescriptor oneof, Descriptor writer) {
        List<FieldDescriptor> written = oneof.getFields().stream()
                .map(field -> writer.findFieldByNumber(field.getNumber()))
                .filter(Objects::nonNull)
                .toList();
        for (int i = 1; i < written.size(); i++) {
            OneofDescriptor first = written.getFirst().getContainingOneof();
            if (first == null || !first.equals(written.get(i).getContainingOneof())) {
                add(
                        written.get(i),
                        "shares the oneof '" + oneof.getName() + "' with '"
                                + written.getFirst().getName() + "' in the reader, but the writer can set both");
            }
        }
    }

    /** A reader cannot tell an unknown field of its oneof from an empty oneof. */
    private void compareMembers(OneofDescriptor oneof, Descriptor reader) {
        boolean isKept = reader.getRealOneofs().stream()
                        .anyMatch(other -> other.getName().equals(oneof.getName()))
                || oneof.getFields().stream()
                        .map(field -> reader.findFieldByNumber(field.getNumber()))
                        .anyMatch(field -> field != null && field.getRealContainingOneof() != null);
        for (FieldDescriptor field : oneof.getFields()) {
            if (isKept && reader.findFieldByNumber(field.getNumber()) == null) {
                add(field, "is in the oneof '" + oneof.getName() + "' of the writer, but missing in the reader");
            }
        }
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            return "map<" + Names.type(entry.get(0)) + ", " + Names.type(entry.get(1)) + ">";
        }
        return (field.getType() == FieldDescriptor.Type.GROUP ? "group " : "") + Names.type(field);
    }

    private void add(FieldDescriptor field, String problem) {
        problems.add("Field '" + field.getFullName() + "' (number " + field.getNumber() + ") " + problem);
    }
}
