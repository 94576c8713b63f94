package io.millrace.registry.rest;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A Protobuf file with maps and nested messages in random order, in the forms that clients send. Messages are named M1, M2 and so on. */
final class RandomProtoFile {
    private static final Pattern BLOCK_BOUND = Pattern.compile("message (\\w+) \\{|}");

    private final Random random;
    private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    private final StringBuilder source = new StringBuilder();
    private final StringBuilder generated = new StringBuilder();
    private final String label;
    private int messages;

    RandomProtoFile(Random random, String packageName) {
        this.random = random;
        this.label = random.nextBoolean() ? "" : "optional ";
        file.setName("events.proto").setPackage(packageName).setSyntax(label.isEmpty() ? "proto3" : "proto2");
        source.append("syntax = \"%s\"; package %s;".formatted(file.getSyntax(), packageName));
        generated.append(source);
        for (int i = random.nextInt(2); i < 2; i++) {
            generated.append(message(file.addMessageTypeBuilder(), "." + packageName, 0));
        }
    }

    /** The text that a person writes. */
    String source() {
        return source.toString();
    }

    /** The text that the Java client prints for a generated class: the fields, and then all nested messages with the map entries. */
    String generated() {
        return generated.toString();
    }

    String descriptor() {
        return Base64.getEncoder().encodeToString(file.build().toByteArray());
    }

    private String message(DescriptorProto.Builder message, String scope, int depth) {
        String name = "M" + ++messages;
        message.setName(name);
        source.append(" message ").append(name).append(" {");
        var fields = new StringBuilder();
        var nested = new StringBuilder();
        List<Integer> numbers = new ArrayList<>(
                IntStream.rangeClosed(1, random.nextInt(7 - 2 * depth)).boxed().toList());
        Collections.shuffle(numbers, random);
        for (int number : numbers) {
            String rest = " f" + number + " = " + number + ";";
            switch (random.nextInt(3)) {
                case 0 -> nested.append(message(message.addNestedTypeBuilder(), scope + "." + name, depth + 1));
                case 1 -> {
                    message.addField(field("f" + number, number));
                    source.append(label + "string" + rest);
                    fields.append(label + "string" + rest);
                }
                default -> {
                    String entry = "F" + number + "Entry";
                    String type = scope + "." + name + "." + entry;
                    message.addField(field("f" + number, number)
                            .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                            .setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                            .setTypeName(type));
                    message.addNestedTypeBuilder()
                            .setName(entry)
                            .addField(field("key", 1))
                            .addField(field("value", 2))
                            .getOptionsBuilder()
                            .setMapEntry(true);
                    source.append("map<string, string>" + rest);
                    fields.append("repeated " + type + rest);
                    nested.append("message %s { option map_entry = true; %sstring key = 1; %sstring value = 2; }"
                            .formatted(entry, label, label));
                }
            }
        }
        source.append('}');
        return " message " + name + " {" + fields + nested + "}";
    }

    private static FieldDescriptorProto.Builder field(String name, int number) {
        return FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL)
                .setType(FieldDescriptorProto.Type.TYPE_STRING);
    }

    /** The indexes of the messages by name, as the Java client counts them in a text. */
    static Map<String, List<Integer>> blockIndexes(String text) {
        Map<String, List<Integer>> indexes = new HashMap<>();
        List<Integer> path = new ArrayList<>(List.of(0));
        for (Matcher bound = BLOCK_BOUND.matcher(text); bound.find(); ) {
            if (bound.group(1) == null) {
                path.removeLast();
                path.add(path.removeLast() + 1);
            } else {
                indexes.put(bound.group(1), List.copyOf(path));
                path.add(0);
            }
        }
        indexes.keySet().removeIf(name -> name.endsWith("Entry"));
        return indexes;
    }

    /** The same, as other clients count them in a descriptor. */
    static Map<String, List<Integer>> descriptorIndexes(String base64) throws IOException {
        return blockIndexes(
                blocks(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64))
                        .getMessageTypeList()));
    }

    private static String blocks(List<DescriptorProto> messages) {
        return messages.stream()
                .map(message -> "message " + message.getName() + " {" + blocks(message.getNestedTypeList()) + "}")
                .collect(Collectors.joining());
    }
}
