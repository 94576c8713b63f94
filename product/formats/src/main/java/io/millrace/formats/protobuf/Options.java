package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TypeRegistry;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Interprets and prints options. A descriptor has a custom option as an unknown field, and source text has it by name. With the option's
 * declaration both give the same text. An option of source text without a declaration stays uninterpreted, with its value as it was written in
 * {@code identifier_value}.
 */
final class Options {
    private static final int UNINTERPRETED = 999;
    private static final String FEATURES = "features";
    private static final Pattern LANGUAGE_FEATURES =
            Pattern.compile("\\[[^\\[\\]]*+]:? ?(\\{[^{}]*+}|<[^<>]*+>|[\\w.-]++) ?[,;]?");
    /** Strings are matched only to skip them. Group 1 is the name of an extension, or of the type in an Any. */
    private static final Pattern NAME_IN_VALUE =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|\\[ ([\\w./ ]+) ](?=:| \\{| <)");

    private final ExtensionRegistry extensions;
    private final Function<String, @Nullable Descriptor> messageOfUrl;

    Options(Declarations declarations) {
        this(declarations.extensions(), declarations::messageOfUrl);
    }

    private Options(ExtensionRegistry extensions, Function<String, @Nullable Descriptor> messageOfUrl) {
        this.extensions = extensions;
        this.messageOfUrl = messageOfUrl;
    }

    /** Also interprets Confluent's options in a file that does not import them, such as those that Confluent's converter writes. */
    static Options withMeta(Declarations declared) {
        if (declared.extensions().findImmutableExtensionByName("confluent.field_meta") != null) {
            return new Options(declared);
        }
        ExtensionRegistry meta = ExtensionRegistry.newInstance();
        Objects.requireNonNull(BuiltInFiles.find("confluent/meta.proto"))
                .getExtensions()
                .forEach(option -> meta.add(option, DynamicMessage.getDefaultInstance(option.getMessageType())));
        return new Options(meta, declared::messageOfUrl);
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
        boolean hasLanguageFeatures = hasLanguageFeatures(option);
        if (isStandard) {
            List<String> path =
                    option.getNameList().stream().map(NamePart::getNamePart).toList();
            String value = option.getIdentifierValue();
            new Options(ExtensionRegistry.getEmptyRegistry(), _ -> null)
                    .set(
                            option,
                            path,
                            hasLanguageFeatures
                                    ? LANGUAGE_FEATURES.matcher(value).replaceAll("")
                                    : value,
                            "",
                            options);
        }
        if (!isStandard || hasLanguageFeatures) {
            options.addRepeatedField(options.getDescriptorForType().findFieldByNumber(UNINTERPRETED), option);
        }
    }

    static boolean isFeatures(NamePart first) {
        return !first.getIsExtension() && first.getNamePart().equals(FEATURES);
    }

    /** In {@code features = { enum_type: CLOSED [pb.java] { ... } }}, linking needs one part, and the other part needs the imports. */
    private static boolean hasLanguageFeatures(UninterpretedOption option) {
        return option.getNameCount() == 1
                && isFeatures(option.getName(0))
                && option.getIdentifierValue().contains("[");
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
        interpret(options, scope, undeclared)
                .getAllFields()
                .forEach((field, value) -> print("", field, value, printed));
        printed.addAll(undeclared);
        return printed;
    }

    /** Each feature is an option of its own, such as {@code features.(pb.java).utf8_validation = VERIFY}. */
    private static void print(String prefix, FieldDescriptor field, Object value, List<String> printed) {
        String name = prefix + (field.isExtension() ? "(" + field.getFullName() + ")" : field.getName());
        if (value instanceof Message features && (name.equals(FEATURES) || !prefix.isEmpty())) {
            features.getAllFields().forEach((feature, setting) -> print(name + ".", feature, setting, printed));
            return;
        }
        for (Object element : value instanceof List<?> list ? list : List.of(value)) {
            printed.add(name + " = " + Literals.of(field, element));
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
                set(option, path, option.getIdentifierValue(), scope, result);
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
                String fullName = extensionName(scope, part.getNamePart()).orElse(null);
                if (fullName == null) {
                    return null;
                }
                path.add("[" + fullName + "]");
            } else {
                path.add(part.getNamePart());
            }
        }
        return option.getNameList().stream().anyMatch(NamePart::getIsExtension) || hasLanguageFeatures(option)
                ? path
                : null;
    }

    private Optional<String> extensionName(String scope, String name) {
        return Names.candidates(scope, name).stream()
                .filter(candidate -> extensions.findImmutableExtensionByName(candidate) != null)
                .findFirst();
    }

    private void set(UninterpretedOption option, List<String> path, String value, String scope, Message.Builder options)
            throws InvalidSchemaException {
        TypeRegistry.Builder types = TypeRegistry.newBuilder();
        // Unlike protoc, the text format needs the full name of an extension, and the types that are packed in an Any.
        String resolved = NAME_IN_VALUE.matcher(value).replaceAll(match -> {
            if (match.group(1) == null) {
                return Matcher.quoteReplacement(match.group());
            }
            String name = match.group(1).replace(" ", "");
            Optional.of(name).filter(url -> url.contains("/")).map(messageOfUrl).ifPresent(types::add);
            return "[" + extensionName(scope, name).orElse(name) + "]";
        });
        String text = String.join(" { ", path) + ": " + resolved + " }".repeat(path.size() - 1);
        Message.Builder single = options.getDefaultInstanceForType().newBuilderForType();
        try {
            TextFormat.Parser.newBuilder()
                    .setTypeRegistry(types.build())
                    .build()
                    .merge(text, extensions, single);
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
