package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.millrace.formats.schema.InvalidSchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints a file as source text. Every style keeps the order of the declared messages, because records refer to messages by index. */
final class SourcePrinter {
    enum Style {
        /** Has full type names, which every parser resolves in the same way. */
        CANONICAL,
        /** Also sorts all declarations but messages. */
        NORMALIZED,
        /** Has short type names. */
        PRETTY
    }

    private record Range(int first, int last) {}

    private static final Comparator<GenericDescriptor> BY_NAME = Comparator.comparing(GenericDescriptor::getName);
    private static final Comparator<FieldDescriptor> BY_NUMBER = Comparator.comparingInt(FieldDescriptor::getNumber);

    private final FileDescriptor file;
    private final Declarations declarations;
    private final Options options;
    private final Style style;
    private final MapEntries entries;
    /** The messages whose map entries precede other nested messages. */
    private final Set<Descriptor> shifted;

    private final StringBuilder text = new StringBuilder();
    private int depth;
    private boolean needsBlankLine;

    private SourcePrinter(FileDescriptor file, Declarations declarations, Style style, MapEntries entries) {
        this.file = file;
        this.declarations = declarations;
        this.options = new Options(declarations);
        this.style = style;
        this.entries = entries;
        this.shifted =
                Names.messages(file).stream().filter(MapEntries::shiftIndexes).collect(Collectors.toSet());
    }

    static String print(FileDescriptor file, Declarations declarations, Style style, MapEntries entries)
            throws InvalidSchemaException {
        var printer = new SourcePrinter(file, declarations, style, entries);
        printer.file();
        return printer.text.toString();
    }

    private void file() throws InvalidSchemaException {
        FileDescriptorProto proto = file.toProto();
        line(
                switch (proto.getSyntax()) {
                    case "editions" -> "edition = \"" + SourceText.EDITION + "\";";
                    case "proto3" -> "syntax = \"proto3\";";
                    default -> "syntax = \"proto2\";";
                });
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        separate();
        imports(proto);
        separate();
        optionStatements(proto.getOptions(), file.getPackage());
        for (Descriptor message : file.getMessageTypes()) {
            open("message " + message.getName());
            body(message);
        }
        enums(file.getEnumTypes());
        extensions(file.getExtensions(), file.getPackage());
        for (ServiceDescriptor service : ordered(file.getServices(), BY_NAME)) {
            service(service);
        }
    }

    private void imports(FileDescriptorProto proto) {
        for (String kind : List.of("", "public ", "weak ")) {
            List<String> paths = IntStream.range(0, proto.getDependencyCount())
                    .filter(index -> kind.equals(importKind(proto, index)))
                    .mapToObj(proto::getDependency)
                    .toList();
            ordered(paths, Comparator.naturalOrder())
                    .forEach(path -> line("import " + kind + Literals.quoted(path) + ";"));
        }
    }

    private static String importKind(FileDescriptorProto proto, int index) {
        if (proto.getPublicDependencyList().contains(index)) {
            return "public ";
        }
        return proto.getWeakDependencyList().contains(index) ? "weak " : "";
    }

    /** Prints the rest of a message or group. */
    private void body(Descriptor message) throws InvalidSchemaException {
        DescriptorProto proto = message.toProto();
        optionStatements(proto.getOptions(), message.getFullName());
        reserved(
                proto.getReservedRangeList().stream()
                        .map(range -> new Range(range.getStart(), range.getEnd() - 1))
                        .toList(),
                proto.getReservedNameList(),
                FileRules.FIELD_NUMBER_MAX);
        members(message);
        enums(message.getEnumTypes());
        for (var range : ordered(proto.getExtensionRangeList(), Comparator.comparingInt(each -> each.getStart()))) {
            line("extensions " + range(new Range(range.getStart(), range.getEnd() - 1), FileRules.FIELD_NUMBER_MAX)
                    + bracketed(options.print(range.getOptions(), message.getFullName())) + ";");
        }
        extensions(message.getExtensions(), message.getFullName());
        close();
    }

    /** A map or group declares a nested message, which takes an index. So the other nested messages stand between such fields. */
    private void members(Descriptor message) throws InvalidSchemaException {
        Set<Descriptor> implied = message.getFields().stream()
                .filter(this::impliesMessage)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        if (entries == MapEntries.LAST && shifted.contains(message)) {
            nested.removeAll(implied);
        }
        Set<OneofDescriptor> printed = new HashSet<>();
        for (FieldDescriptor field : ordered(message.getFields(), BY_NUMBER)) {
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof != null && !printed.add(oneof)) {
                continue;
            }
            List<FieldDescriptor> fields = oneof == null ? List.of(field) : ordered(oneof.getFields(), BY_NUMBER);
            for (long count = fields.stream().filter(this::impliesMessage).count(); count > 0; count--) {
                messagesUntil(implied, nested);
            }
            if (oneof == null) {
                field(field, message.getFullName());
            } else {
                open("oneof " + oneof.getName());
                optionStatements(oneof.toProto().getOptions(), message.getFullName());
                for (FieldDescriptor member : fields) {
                    field(member, message.getFullName());
                }
                close();
            }
        }
        messagesUntil(Set.of(), nested);
    }

    /** Prints nested messages up to the next implied one, and removes that one too. */
    private void messagesUntil(Set<Descriptor> implied, Deque<Descriptor> nested) throws InvalidSchemaException {
        for (Descriptor next = nested.poll(); next != null && !implied.contains(next); next = nested.poll()) {
            open("message " + next.getName());
            body(next);
        }
    }

    private boolean impliesMessage(FieldDescriptor field) {
        return isMap(field) || isGroup(field);
    }

    private boolean isMap(FieldDescriptor field) {
        return MapEntries.isMap(field)
                && !(entries == MapEntries.BLOCKS && shifted.contains(field.getContainingType()));
    }

    private static boolean isGroup(FieldDescriptor field) {
        return field.toProto().getType() == FieldDescriptorProto.Type.TYPE_GROUP
                && !field.isExtension()
                && field.getContainingType().equals(field.getMessageType().getContainingType());
    }

    private void field(FieldDescriptor field, String scope) throws InvalidSchemaException {
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + Literals.of(field, field.getDefaultValue()));
        }
        if (!field.isExtension() && !field.getJsonName().equals(Names.jsonName(field.getName()))) {
            settings.add("json_name = " + Literals.quoted(field.getJsonName()));
        }
        settings.addAll(options.print(field.toProto().getOptions(), scope));
        String number = " = " + field.getNumber() + bracketed(settings);
        if (isMap(field)) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            line("map<" + type(entry.get(0), scope) + ", " + type(entry.get(1), scope) + "> " + field.getName() + number
                    + ";");
        } else if (isGroup(field)) {
            open(label(field) + "group " + field.getMessageType().getName() + number);
            body(field.getMessageType());
        } else if (field.toProto().getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
            throw new InvalidSchemaException(field.getFullName() + ": a group is supported only as a plain field");
        } else {
            line(label(field) + type(field, scope) + " " + field.getName() + number + ";");
        }
    }

    private String label(FieldDescriptor field) {
        String syntax = file.toProto().getSyntax();
        if (field.isRepeated()) {
            return "repeated ";
        }
        if (field.getRealContainingOneof() != null || syntax.equals("editions")) {
            return "";
        }
        if (field.isRequired()) {
            return "required ";
        }
        return !syntax.equals("proto3") || field.toProto().getProto3Optional() ? "optional " : "";
    }

    private String type(FieldDescriptor field, String scope) {
        return field.toProto().hasTypeName() ? name(Names.type(field), scope) : Names.type(field);
    }

    private String name(String fullName, String scope) {
        return style == Style.PRETTY ? declarations.shortName(fullName, file.getPackage(), scope) : "." + fullName;
    }

    private void enums(List<EnumDescriptor> types) throws InvalidSchemaException {
        for (EnumDescriptor type : ordered(types, BY_NAME)) {
            open("enum " + type.getName());
            optionStatements(type.toProto().getOptions(), type.getFullName());
            reserved(
                    type.toProto().getReservedRangeList().stream()
                            .map(range -> new Range(range.getStart(), range.getEnd()))
                            .toList(),
                    type.toProto().getReservedNameList(),
                    Integer.MAX_VALUE);
            // The first value is the default, and the first of two aliases is the one that readers show.
            Comparator<EnumValueDescriptor> order = Comparator.comparing(value -> value.getIndex() > 0);
            for (EnumValueDescriptor value :
                    ordered(type.getValues(), order.thenComparingInt(EnumValueDescriptor::getNumber))) {
                line(value.getName() + " = " + value.getNumber()
                        + bracketed(options.print(value.toProto().getOptions(), type.getFullName())) + ";");
            }
            close();
        }
    }

    private void reserved(List<Range> ranges, List<String> names, int max) {
        if (!ranges.isEmpty()) {
            line((style == Style.NORMALIZED ? merged(ranges) : ranges)
                    .stream().map(range -> range(range, max)).collect(Collectors.joining(", ", "reserved ", ";")));
        }
        if (!names.isEmpty()) {
            boolean isEdition = file.toProto().getSyntax().equals("editions");
            line(ordered(names, Comparator.naturalOrder()).stream()
                    .map(name -> isEdition && name.matches("[A-Za-z_]\\w*") ? name : Literals.quoted(name))
                    .collect(Collectors.joining(", ", "reserved ", ";")));
        }
    }

    private List<Range> merged(List<Range> ranges) {
        List<Range> merged = new ArrayList<>();
        for (Range range : ordered(ranges, Comparator.comparingInt(Range::first))) {
            if (!merged.isEmpty() && range.first() <= merged.getLast().last() + 1L) {
                Range previous = merged.removeLast();
                merged.add(new Range(previous.first(), Math.max(previous.last(), range.last())));
            } else {
                merged.add(range);
            }
        }
        return merged;
    }

    private static String range(Range range, int max) {
        if (range.first() == range.last()) {
            return Integer.toString(range.first());
        }
        return range.first() + " to " + (range.last() >= max ? "max" : Integer.toString(range.last()));
    }

    private void extensions(List<FieldDescriptor> fields, String scope) throws InvalidSchemaException {
        Comparator<FieldDescriptor> byMessage =
                Comparator.comparing(field -> field.getContainingType().getFullName());
        for (FieldDescriptor field : ordered(fields, byMessage.thenComparing(BY_NUMBER))) {
            open("extend " + name(field.getContainingType().getFullName(), scope));
            field(field, scope);
            close();
        }
    }

    private void service(ServiceDescriptor service) throws InvalidSchemaException {
        String scope = service.getFullName();
        open("service " + service.getName());
        optionStatements(service.toProto().getOptions(), scope);
        for (MethodDescriptor method : ordered(service.getMethods(), BY_NAME)) {
            String signature = "rpc " + method.getName() + "(" + (method.isClientStreaming() ? "stream " : "")
                    + name(method.getInputType().getFullName(), file.getPackage()) + ") returns ("
                    + (method.isServerStreaming() ? "stream " : "")
                    + name(method.getOutputType().getFullName(), file.getPackage()) + ")";
            if (options.print(method.toProto().getOptions(), scope).isEmpty()) {
                line(signature + ";");
            } else {
                open(signature);
                optionStatements(method.toProto().getOptions(), scope);
                close();
            }
        }
        close();
    }

    private void optionStatements(Message declared, String scope) throws InvalidSchemaException {
        options.print(declared, scope).forEach(option -> line("option " + option + ";"));
    }

    private static String bracketed(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private <T> List<T> ordered(List<T> declared, Comparator<? super T> order) {
        return style == Style.NORMALIZED ? declared.stream().sorted(order).toList() : declared;
    }

    private void open(String head) {
        needsBlankLine = text.charAt(text.length() - 2) != '{';
        line(head + " {");
        depth++;
    }

    private void close() {
        depth--;
        needsBlankLine = false;
        line("}");
        separate();
    }

    private void separate() {
        needsBlankLine = true;
    }

    private void line(String line) {
        text.append(needsBlankLine ? "\n" : "").repeat("  ", depth).append(line).append('\n');
        needsBlankLine = false;
    }
}
