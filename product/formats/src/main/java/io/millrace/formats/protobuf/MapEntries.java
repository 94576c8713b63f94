package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ways to print the maps of a message whose entries precede other nested messages. In a descriptor, each entry takes a message index. In
 * source text, Confluent's Java client counts only {@code message} blocks.
 */
enum MapEntries {
    /** Each entry is a block with {@code option map_entry}. Both counts give the indexes of the descriptor. */
    BLOCKS,
    /** The maps follow the blocks. Both counts leave the entries out. */
    LAST,
    /** The maps stand between the blocks, so the counts differ. Millrace stored such texts up to feature level 8. */
    IN_PLACE,

    /** The same with {@link #UNCOUNTED_MARK}: the indexes leave the entries out, and the text still shows where protoc puts them. */
    UNCOUNTED;

    static final String UNCOUNTED_MARK = "// Map entries take no index.\n";

    /**
     * The messages that indexes can mean. Where a map precedes a nested message, the producer may have counted any number of the entries,
     * because the Java client moves the maps when it prints a file.
     */
    static List<Descriptor> candidates(FileDescriptor file, List<Integer> indexes) {
        List<Descriptor> found = between(file.getMessageTypes(), indexes.getFirst(), indexes.getFirst());
        for (int index : indexes.subList(1, indexes.size())) {
            found = found.stream()
                    .flatMap(parent -> candidates(parent, index).stream())
                    .toList();
        }
        return found;
    }

    private static List<Descriptor> candidates(Descriptor parent, int index) {
        List<Descriptor> all = parent.getNestedTypes();
        List<Descriptor> blocks = all.stream()
                .filter(nested -> !nested.getOptions().getMapEntry())
                .toList();
        int entries = blocks.isEmpty() || blocks.getLast().getIndex() < blocks.size() ? 0 : all.size() - blocks.size();
        return between(blocks, (long) index - entries, index);
    }

    private static List<Descriptor> between(List<Descriptor> messages, long first, long last) {
        return messages.subList(Math.clamp(first, 0, messages.size()), Math.clamp(last + 1, 0, messages.size()));
    }

    static boolean shiftIndexes(FileDescriptor file) {
        return Names.messages(file).stream().anyMatch(MapEntries::shiftIndexes);
    }

    /** A group cannot be written as a block, so a message that has one always keeps the order of protoc. */
    static boolean shiftIndexes(Descriptor message) {
        Set<Descriptor> entries = message.getFields().stream()
                .filter(MapEntries::isMap)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
        int blocks = message.getNestedTypes().size() - entries.size();
        return entries.stream().anyMatch(entry -> entry.getIndex() < blocks)
                && message.getFields().stream()
                        .noneMatch(field -> field.toProto().getType() == FieldDescriptorProto.Type.TYPE_GROUP);
    }

    /** Tests if the field can be written as {@code map<K, V>}. */
    static boolean isMap(FieldDescriptor field) {
        return field.isMapField()
                && field.getMessageType()
                        .getFullName()
                        .equals(field.getContainingType().getFullName() + "." + Names.mapEntry(field.getName()));
    }
}
