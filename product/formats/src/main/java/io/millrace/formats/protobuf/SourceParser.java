package io.millrace.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.millrace.formats.schema.InvalidSchemaException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/** Parses source text into the descriptor that protoc makes of it, except that type names and custom options are not resolved yet. */
final class SourceParser {
    private static final Map<String, FieldDescriptorProto.Type> SCALARS = Arrays.stream(
                    FieldDescriptorProto.Type.values())
            .filter(type -> type != FieldDescriptorProto.Type.TYPE_GROUP
                    && type != FieldDescriptorProto.Type.TYPE_MESSAGE
                    && type != FieldDescriptorProto.Type.TYPE_ENUM)
            .collect(Collectors.toUnmodifiableMap(
                    type -> type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT), type -> type));

    private static final Set<String> KEYWORDS =
            Set.of("enum extend extensions group map message oneof option optional repeated required reserved stream"
                    .split(" "));

    private static final Comparator<Location> SOURCE_ORDER =
            Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

    private final SourceText source;
    private final boolean isProto3;
    private final boolean mapsLast;

    private SourceParser(SourceText source, boolean isProto3, boolean mapsLast) {
        this.source = source;
        this.isProto3 = isProto3;
        this.mapsLast = mapsLast;
    }

    /** @param mapsLast puts the entries of {@code map} fields after the other nested messages; see {@link MapEntries} */
    static FileDescriptorProto parse(String text, boolean mapsLast) throws InvalidSchemaException {
        var source = new SourceText(text);
        try {
            ProtoFileElement file = ProtoParser.Companion.parse(Location.get("schema"), source.prepared());
            return new SourceParser(source, file.getSyntax() == Syntax.PROTO_3 && !source.isEdition(), mapsLast)
                    .file(file);
        } catch (IllegalStateException | IllegalArgumentException | IndexOutOfBoundsException e) {
            // Wire's columns are those of the prepared text.
            String reason = String.valueOf(e.getMessage())
                    .replaceAll("schema:(\\d+):\\d+", "line $1")
                    .replaceFirst("^Syntax error in line", "Line");
            if (reason.contains("unexpected label") && !source.prepared().contains("\"proto3\"")) {
                reason += ". Without syntax = \"proto3\"; at the top, each field needs optional, required or repeated";
            }
            throw new InvalidSchemaException(reason, e);
        }
    }

    /** Whether the word would not be read as the name of a message at the start of a field. */
    static boolean isKeyword(String word) {
        return SCALARS.containsKey(word) || KEYWORDS.contains(word);
    }

    private FileDescriptorProto file(ProtoFileElement element) throws InvalidSchemaException {
        var file = FileDescriptorProto.newBuilder();
        if (source.isEdition()) {
            file.setSyntax("editions").setEdition(Edition.EDITION_2023);
        } else if (isProto3) {
            file.setSyntax("proto3");
        }
        if (element.getPackageName() != null) {
            file.setPackage(element.getPackageName());
        }
        element.getImports().forEach(path -> file.addDependency(utf8(path)));
        element.getPublicImports()
                .forEach(path ->
                        file.addPublicDependency(file.getDependencyCount()).addDependency(utf8(path)));
        element.getWeakImports()
                .forEach(path ->
                        file.addWeakDependency(file.getDependencyCount()).addDependency(utf8(path)));
        options(element.getOptions(), file::getOptionsBuilder);
        for (TypeElement type : element.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message));
            } else {
                file.addEnumType(enumeration((EnumElement) type));
            }
        }
        for (ExtendElement extend : element.getExtendDeclarations()) {
            for (FieldElement field : extend.getFields()) {
                file.addExtension(field(field).setExtendee(extend.getName()));
            }
        }
        for (ServiceElement service : element.getServices()) {
            file.addService(service(service));
        }
        return file.build();
    }

    /** The fields and nested messages of one message. Their order in the source decides the message indexes. */
    private final class Members {
        final SortedMap<Location, FieldDescriptorProto.Builder> fields = new TreeMap<>(SOURCE_ORDER);
        final SortedMap<Location, DescriptorProto.Builder> messages = new TreeMap<>(SOURCE_ORDER);

        FieldDescriptorProto.Builder add(FieldElement element) throws InvalidSchemaException {
            FieldDescriptorProto.Builder field = field(element);
            if (element.getType().startsWith("map<")) {
                DescriptorProto.Builder entry = mapEntry(element);
                messages.put(element.getLocation(), entry);
                field.setLabel(Label.LABEL_REPEATED).setTypeName(entry.getName());
            }
            fields.put(element.getLocation(), field);
            return field;
        }

        FieldDescriptorProto.Builder add(GroupElement group) throws InvalidSchemaException {
            var members = new Members();
            for (FieldElement field : group.getFields()) {
                members.add(field);
            }
            messages.put(
                    group.getLocation(),
                    members.addTo(DescriptorProto.newBuilder().setName(group.getName())));
            var field = FieldDescriptorProto.newBuilder()
                    .setName(group.getName().toLowerCase(Locale.ROOT))
                    .setNumber(group.getTag())
                    .setLabel(label(group.getLabel()))
                    .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                    .setTypeName(group.getName());
            fields.put(group.getLocation(), field);
            return field;
        }

        DescriptorProto.Builder addTo(DescriptorProto.Builder message) {
            Set<String> names = new HashSet<>();
            fields.values().forEach(field -> names.add(field.getName()));
            message.getOneofDeclList().forEach(oneof -> names.add(oneof.getName()));
            for (FieldDescriptorProto.Builder field : fields.values()) {
                if (field.getProto3Optional()) {
                    String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
                    while (!names.add(name)) {
                        name = "X" + name;
                    }
                    field.setOneofIndex(message.getOneofDeclCount());
                    message.addOneofDeclBuilder().setName(name);
                }
                message.addField(field);
            }
            boolean movesMaps = mapsLast
                    && fields.values().stream()
                            .noneMatch(field -> field.getType() == FieldDescriptorProto.Type.TYPE_GROUP);
            // An entry has the location of its field.
            messages.entrySet().stream()
                    .sorted(Comparator.comparing(nested -> movesMaps && fields.containsKey(nested.getKey())))
                    .forEach(nested -> message.addNestedType(nested.getValue()));
            return message;
        }
    }

    private DescriptorProto.Builder message(MessageElement element) throws InvalidSchemaException {
        var message = DescriptorProto.newBuilder().setName(element.getName());
        var members = new Members();
        options(element.getOptions(), message::getOptionsBuilder);
        for (FieldElement field : element.getFields()) {
            members.add(field);
        }
        for (GroupElement group : element.getGroups()) {
            members.add(group);
        }
        for (OneOfElement oneof : element.getOneOfs()) {
            int index = message.getOneofDeclCount();
            options(oneof.getOptions(), message.addOneofDeclBuilder().setName(oneof.getName())::getOptionsBuilder);
            for (FieldElement field : oneof.getFields()) {
                members.add(field).setOneofIndex(index);
            }
            for (GroupElement group : oneof.getGroups()) {
                members.add(group).setOneofIndex(index);
            }
        }
        for (TypeElement type : element.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                members.messages.put(nested.getLocation(), message(nested));
            } else {
                message.addEnumType(enumeration((EnumElement) type));
            }
        }
        for (ExtendElement extend : element.getExtendDeclarations()) {
            for (FieldElement field : extend.getFields()) {
                message.addExtension(field(field).setExtendee(extend.getName()));
            }
        }
        addRanges(element, message);
        return members.addTo(message);
    }

    private void addRanges(MessageElement element, DescriptorProto.Builder message) throws InvalidSchemaException {
        for (Object value : values(element.getReserveds())) {
            if (value instanceof String name) {
                message.addReservedName(utf8(name));
            } else {
                message.addReservedRangeBuilder().setStart(first(value)).setEnd(last(value) + 1);
            }
        }
        for (ExtensionsElement extensions : element.getExtensions()) {
            for (Object value : extensions.getValues()) {
                var range = message.addExtensionRangeBuilder()
                        .setStart(first(value))
                        .setEnd(last(value) + 1);
                options(extensions.getOptions(), range::getOptionsBuilder);
            }
        }
    }

    private FieldDescriptorProto.Builder field(FieldElement element) throws InvalidSchemaException {
        var field =
                typed(element.getName(), element.getTag(), element.getType()).setLabel(label(element.getLabel()));
        if (isProto3 && element.getLabel() == Field.Label.OPTIONAL) {
            field.setProto3Optional(true);
        }
        if (element.getJsonName() != null) {
            field.setJsonName(utf8(element.getJsonName()));
        }
        String value = element.getDefaultValue();
        if (value != null) {
            field.setDefaultValue(
                    element.getType().equals("bytes") ? TextFormat.escapeBytes(bytes(value)) : utf8(value));
        }
        options(element.getOptions(), field::getOptionsBuilder);
        return field;
    }

    /** As in protoc, the key and the value get the features of their map. */
    private DescriptorProto.Builder mapEntry(FieldElement field) throws InvalidSchemaException {
        String type = field.getType();
        int comma = type.indexOf(',');
        var entry = DescriptorProto.newBuilder()
                .setName(Names.mapEntry(field.getName()))
                .addField(typed("key", 1, type.substring("map<".length(), comma)))
                .addField(typed(
                        "value", 2, type.substring(comma + 1, type.length() - 1).strip()));
        entry.getOptionsBuilder().setMapEntry(true);
        List<OptionElement> features = field.getOptions().stream()
                .filter(option ->
                        Options.isFeatures(source.optionName(option.getName()).getFirst()))
                .toList();
        for (FieldDescriptorProto.Builder part : entry.getFieldBuilderList()) {
            options(features, part::getOptionsBuilder);
        }
        return entry;
    }

    private static FieldDescriptorProto.Builder typed(String name, int number, String type) {
        var field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(Label.LABEL_OPTIONAL);
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private static Label label(Field.@Nullable Label label) {
        if (label == Field.Label.REPEATED) {
            return Label.LABEL_REPEATED;
        }
        return label == Field.Label.REQUIRED ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL;
    }

    private EnumDescriptorProto.Builder enumeration(EnumElement element) throws InvalidSchemaException {
        var type = EnumDescriptorProto.newBuilder().setName(element.getName());
        options(element.getOptions(), type::getOptionsBuilder);
        for (EnumConstantElement constant : element.getConstants()) {
            var value = type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            options(constant.getOptions(), value::getOptionsBuilder);
        }
        for (Object value : values(element.getReserveds())) {
            if (value instanceof String name) {
                type.addReservedName(utf8(name));
            } else {
                // Wire reads "max" as the highest number of a field.
                int last = last(value) == FileRules.FIELD_NUMBER_MAX ? Integer.MAX_VALUE : last(value);
                type.addReservedRangeBuilder().setStart(first(value)).setEnd(last);
            }
        }
        return type;
    }

    private ServiceDescriptorProto.Builder service(ServiceElement element) throws InvalidSchemaException {
        var service = ServiceDescriptorProto.newBuilder().setName(element.getName());
        options(element.getOptions(), service::getOptionsBuilder);
        for (RpcElement rpc : element.getRpcs()) {
            var method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            options(rpc.getOptions(), method::getOptionsBuilder);
        }
        return service;
    }

    /** @param target creates the options, so that a declaration without any has none */
    private void options(List<OptionElement> elements, Supplier<Message.Builder> target) throws InvalidSchemaException {
        for (OptionElement element : elements) {
            String value = element.getValue().toString();
            Options.add(
                    UninterpretedOption.newBuilder()
                            .addAllName(source.optionName(element.getName()))
                            .setIdentifierValue(
                                    element.getKind() == OptionElement.Kind.STRING
                                            ? Literals.quoted(bytes(value))
                                            : source.literal(value))
                            .build(),
                    target.get());
        }
    }

    private static List<Object> values(List<ReservedElement> statements) {
        return statements.stream()
                .flatMap(statement -> statement.getValues().stream())
                .toList();
    }

    private static int first(Object numberOrRange) {
        return numberOrRange instanceof IntRange range ? range.getFirst() : (Integer) numberOrRange;
    }

    private static int last(Object numberOrRange) {
        return numberOrRange instanceof IntRange range ? range.getLast() : (Integer) numberOrRange;
    }

    private static ByteString bytes(String prepared) {
        return ByteString.copyFrom(prepared, StandardCharsets.ISO_8859_1);
    }

    private static String utf8(String prepared) {
        return bytes(prepared).toStringUtf8();
    }
}
