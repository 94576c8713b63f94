package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Interprets and prints options. A descriptor has a custom option as an unknown field, and source text has it by name. With the option's
 * declaration both give the same text. An option of source text without a declaration stays uninterpreted, with its value as it was written in
 * {@code identifier_value}.
 */
final class Options {
    private static final int UNINTERPRETED = 999;

    private final ExtensionRegistry extensions;

    Options(ExtensionRegistry extensions) {
        this.extensions = extensions;
    }

    /** Also interprets Confluent's options in a file that does not import them, such as those that Confluent's converter writes. */
    static Options withMeta(ExtensionRegistry declared) {
        if (declared.findImmutableExtensionByName("confluent.field_meta") != null) {
            return new Options(declared);
        }
        ExtensionRegistry meta = ExtensionRegistry.newInstance();
        Objects.requireNonNull(BuiltInFiles.find("confluent/meta.proto"))
                .getExtensions()
                .forEach(option -> meta.add(option, DynamicMessage.getDefaultInstance(option.getMessageType())));
        return new Options(meta);
    }

    /** Sets a standard option, which linking may need. Keeps any other one for later. */
    static void add(UninterpretedOption option, Message.Builder options) throws InvalidSchemaException {
        if (option.getNameCount() > SchemaLimits.DEPTH_MAX) {
            throw new InvalidSchemaException(
                    "The name of an option has more than " + SchemaLimits.DEPTH_MAX + " parts");
        }
        boolean isStandard = option.getNameList().stream().noneMatch(NamePart::getIsExtension)
                && options.getDescriptorForType()
                                .findFieldByName(option.getName(0).getNamePart())
                        != null;
        if (isStandard) {
            List<String> path =
                    option.getNameList().stream().map(NamePart::getNamePart).toList();
            set(option, path, options, ExtensionRegistry.getEmptyRegistry());
        } else {
            options.addRepeatedField(options.getDescriptorForType().findFieldByNumber(UNINTERPRETED), option);
        }
    }

    /** The options as clients expect them in a descriptor: without the uninterpreted ones. */
    Message interpreted(Message options, String scope) throws InvalidSchemaException {
        return interpret(options, scope, new ArrayList<>());
    }

    /** The {@code params} of an option of Confluent's type {@code Meta}. Empty if there is none. */
    Map<String, String> metaParameters(Message options, String scope) {
        Map<String, String> params = new LinkedHashMap<>();
        try {
            for (Object option : interpreted(options, scope).getAllFields().values()) {
                if (option instanceof Message meta
                        && meta.getDescriptorForType().getFullName().equals("confluent.Meta")) {
                    FieldDescriptor field = meta.getDescriptorForType().findFieldByName("params");
                    for (Object entry :
                            field != null && field.isMapField() ? (List<?>) meta.getField(field) : List.of()) {
                        params.put(
                                LogicalValues.field((Message) entry, 0).toString(),
                                LogicalValues.field((Message) entry, 1).toString());
                    }
                }
            }
        } catch (InvalidSchemaException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return params;
    }

    /** Each option as {@code name = value}, ordered by number. */
    List<String> print(Message options, String scope) throws InvalidSchemaException {
        List<String> printed = new ArrayList<>();
        if (options.getSerializedSize() == 0) {
            return printed;
        }
        List<String> undeclared = new ArrayList<>();
        interpret(options, scope, undeclared).getAllFields().forEach((field, value) -> {
            if (field.getName().equals("features") && !field.isExtension() && hasOnlyScalars((Message) value)) {
                ((Message) value)
                        .getAllFields()
                        .forEach((feature, setting) -> print("features.", feature, setting, printed));
            } else {
                print("", field, value, printed);
            }
        });
        printed.addAll(undeclared);
        return printed;
    }

    private static boolean hasOnlyScalars(Message message) {
        return message.getAllFields().values().stream().noneMatch(Message.class::isInstance);
    }

    private static void print(String prefix, FieldDescriptor field, Object value, List<String> printed) {
        String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
        for (Object element : value instanceof List<?> list ? list : List.of(value)) {
            printed.add(prefix + name + " = " + Literals.of(field, element));
        }
    }

    private Message interpret(Message options, String scope, List<String> undeclared) throws InvalidSchemaException {
        FieldDescriptor uninterpreted = options.getDescriptorForType().findFieldByNumber(UNINTERPRETED);
        Message.Builder result = DynamicMessage.newBuilder(options.getDescriptorForType());
        try {
            result.mergeFrom(options.toByteString(), extensions).clearField(uninterpreted);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidSchemaException("The options of '" + scope + "' are invalid: " + e.getMessage(), e);
        }
        for (Object element : (List<?>) options.getField(uninterpreted)) {
            var option = (UninterpretedOption) element;
            List<String> path = resolve(option, scope);
            if (path == null) {
                undeclared.add(name(option) + " = " + option.getIdentifierValue());
            } else {
                set(option, path, result, extensions);
            }
        }
        return withoutUnknownFields(result.buildPartial());
    }

    /** Source text has no way to write them. */
    private static Message withoutUnknownFields(Message message) {
        Message.Builder known = message.newBuilderForType();
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            if (entry.getValue() instanceof List<?> list) {
                list.forEach(element -> known.addRepeatedField(
                        entry.getKey(), element instanceof Message inner ? withoutUnknownFields(inner) : element));
            } else {
                known.setField(
                        entry.getKey(),
                        entry.getValue() instanceof Message inner ? withoutUnknownFields(inner) : entry.getValue());
            }
        }
        return known.buildPartial();
    }

    /** The parts of the name in Protobuf's text format, or null if the option is not declared. */
    private @Nullable List<String> resolve(UninterpretedOption option, String scope) {
        List<String> path = new ArrayList<>();
        for (NamePart part : option.getNameList()) {
            if (part.getIsExtension()) {
                String fullName = Names.candidates(scope, part.getNamePart()).stream()
                        .filter(name -> extensions.findImmutableExtensionByName(name) != null)
                        .findFirst()
                        .orElse(null);
                if (fullName == null) {
                    return null;
                }
                path.add("[" + fullName + "]");
            } else {
                path.add(part.getNamePart());
            }
        }
        return option.getNameList().stream().anyMatch(NamePart::getIsExtension) ? path : null;
    }

    private static void set(
            UninterpretedOption option, List<String> path, Message.Builder options, ExtensionRegistry extensions)
            throws InvalidSchemaException {
        String text = String.join(" { ", path) + ": " + option.getIdentifierValue() + " }".repeat(path.size() - 1);
        Message.Builder single = options.getDefaultInstanceForType().newBuilderForType();
        try {
            TextFormat.merge(text, extensions, single);
        } catch (TextFormat.ParseException e) {
            throw new InvalidSchemaException(
                    "The option " + name(option) + " is invalid: "
                            + String.valueOf(e.getMessage()).replaceAll("\\d+:\\d+:\\s+", ""),
                    e);
        }
        options.mergeFrom(single.buildPartial());
    }

    private static String name(UninterpretedOption option) {
        return option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining("."));
    }
}
