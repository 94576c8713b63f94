package io.millrace.formats.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.formats.protobuf.SourcePrinter.Style;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.MessageChoice;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One Protobuf file with its imports. */
public final class ProtobufSchema implements ParsedSchema {
    /** Bounds how often one payload is parsed. Further candidates count as fitting. */
    private static final int CANDIDATES_CHECKED_MAX = 16;

    private final Origin origin;
    private final FileDescriptor file;
    private final MapEntries entries;
    private final Declarations declarations;
    private final String canonical;

    /**
     * @param compiled the file with the message indexes that protoc gives it
     * @param isMarked true if the text states that map entries take no index, which an imported one does not
     */
    private record Origin(FileLinker linker, FileDescriptor compiled, boolean isSource, boolean isMarked) {}

    private ProtobufSchema(Origin origin, FileDescriptor file, MapEntries entries) throws InvalidSchemaException {
        this.origin = origin;
        this.entries = entries;
        this.file = file;
        this.declarations = new Declarations(file);
        this.canonical = SourcePrinter.print(printed(), declarations, Style.CANONICAL, entries) + mark();
        if (canonical.getBytes(StandardCharsets.UTF_8).length > SchemaLimits.TEXT_BYTES_MAX) {
            throw new InvalidSchemaException("With full type names, the schema has more than "
                    + SchemaLimits.TEXT_BYTES_MAX + " bytes. Move some messages to a reference");
        }
    }

    /** @param strict also rejects faults that do not prevent reading records, such as the use of a reserved number */
    public static ParsedSchema parse(SchemaText text, boolean strict) throws InvalidSchemaException {
        var linker = new FileLinker(text.imports());
        FileDescriptor file = linker.link(text.text());
        if (strict) {
            FileRules.checkNew(file);
        }
        var origin = new Origin(
                linker, file, FileLinker.isSource(text.text()), text.text().endsWith(MapEntries.UNCOUNTED_MARK));
        if (origin.isSource()) {
            return ofSource(origin, text.text(), strict);
        }
        var schema = new ProtobufSchema(origin, file, MapEntries.BLOCKS);
        // The registry stores text, so it must accept no descriptor whose text it could not read later.
        try {
            FileDescriptor stored = linker.link(schema.canonical);
            return new ProtobufSchema(new Origin(linker, stored, false, false), stored, MapEntries.BLOCKS);
        } catch (InvalidSchemaException e) {
            throw new InvalidSchemaException("The descriptor has no supported source text. " + e.getMessage(), e);
        }
    }

    private static ProtobufSchema ofSource(Origin origin, String source, boolean isNew) throws InvalidSchemaException {
        FileDescriptor compiled = origin.compiled();
        if (!MapEntries.shiftIndexes(compiled)) {
            return new ProtobufSchema(origin, compiled, MapEntries.BLOCKS);
        }
        if (!isNew) {
            // A text that Millrace stored in this layout has records with the indexes of protoc.
            var former = new ProtobufSchema(origin, compiled, MapEntries.IN_PLACE);
            if (former.canonical.equals(source)) {
                return former;
            }
        }
        // Entries that the text spells out as blocks keep their indexes.
        FileDescriptor counted = origin.linker().linkWithMapsLast(source);
        return new ProtobufSchema(
                origin, counted, MapEntries.shiftIndexes(counted) ? MapEntries.BLOCKS : MapEntries.UNCOUNTED);
    }

    private FileDescriptor printed() {
        return entries == MapEntries.UNCOUNTED ? origin.compiled() : file;
    }

    private String mark() {
        return entries == MapEntries.UNCOUNTED ? MapEntries.UNCOUNTED_MARK : "";
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return print(printed(), Style.NORMALIZED, entries) + mark();
    }

    @Override
    public String pretty() {
        return print(printed(), Style.PRETTY, entries);
    }

    @Override
    public Optional<String> formerText(boolean normalized) {
        return Optional.of(origin.compiled())
                .filter(MapEntries::shiftIndexes)
                .map(compiled -> print(compiled, normalized ? Style.NORMALIZED : Style.CANONICAL, MapEntries.IN_PLACE));
    }

    /** The Java client, which sends text, then skips the blocks of map entries. Clients that send descriptors count as before. */
    @Override
    public ParsedSchema forNormalizingClient() throws InvalidSchemaException {
        return origin.isSource() ? withoutEntryIndexes() : this;
    }

    @Override
    public ProtobufSchema withoutEntryIndexes() throws InvalidSchemaException {
        if (!MapEntries.shiftIndexes(file)) {
            return this;
        }
        return new ProtobufSchema(
                origin, origin.linker().link(print(file, Style.CANONICAL, MapEntries.LAST)), MapEntries.UNCOUNTED);
    }

    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof ProtobufSchema protobuf
                && print(file, Style.NORMALIZED, MapEntries.LAST)
                        .equals(protobuf.print(protobuf.file, Style.NORMALIZED, MapEntries.LAST));
    }

    @Override
    public boolean hasIndexesOf(ParsedSchema other) {
        return recordIndexes().equals(((ProtobufSchema) other).recordIndexes());
    }

    @Override
    public Optional<String> messageMisreadBy(ParsedSchema reader) {
        if (MapEntries.shiftIndexes(((ProtobufSchema) reader).origin.compiled())) {
            return Optional.empty();
        }
        return recordIndexes().entrySet().stream()
                .filter(message -> !reader.recordName(message.getValue()).equals(Optional.of(message.getKey())))
                .map(Map.Entry::getKey)
                .min(String::compareTo);
    }

    @Override
    public Optional<ParsedSchema> withOtherIndexes() throws InvalidSchemaException {
        if (!MapEntries.shiftIndexes(origin.compiled())) {
            return Optional.empty();
        }
        ProtobufSchema other = MapEntries.shiftIndexes(file)
                ? withoutEntryIndexes()
                : new ProtobufSchema(origin, origin.compiled(), MapEntries.BLOCKS);
        return hasIndexesOf(other) ? Optional.empty() : Optional.of(other);
    }

    @Override
    public Optional<String> warning() {
        return Names.messages(origin.compiled()).stream()
                .filter(MapEntries::shiftIndexes)
                .findFirst()
                .map(message -> message.getFullName()
                        + " has a map before a nested message. Clients number such messages differently, and can"
                        + " mistake one for another. Declare nested messages before maps.");
    }

    /** A text that a registry has printed says how it counts. A message without a sibling cannot be mistaken for one. */
    @Override
    public Optional<String> ambiguity() {
        if (entries != MapEntries.UNCOUNTED || origin.isMarked()) {
            return Optional.empty();
        }
        Set<String> records = recordIndexes().keySet();
        return Names.messages(origin.compiled()).stream()
                .filter(message -> records.contains(message.getFullName()))
                .filter(message -> Stream.of(indexesOf(message), indexesOf(inFile(message)))
                        .anyMatch(indexes -> MapEntries.candidates(origin.compiled(), indexes)
                                        .size()
                                > 1))
                .map(Descriptor::getFullName)
                .min(String::compareTo)
                .map(
                        name -> "Clients can read a record of " + name + " as another message, because they number the"
                                + " nested messages after a map differently. Declare nested messages before maps, which changes no field.");
    }

    /** Leaves out the types of fields. They are nearly always parts of a record, so their indexes are never written. */
    private Map<String, List<Integer>> recordIndexes() {
        Set<Descriptor> parts = Names.messages(file).stream()
                .flatMap(message -> message.getFields().stream())
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
        return declaredMessages().stream()
                .filter(message -> !parts.contains(message))
                .collect(Collectors.toMap(Descriptor::getFullName, ProtobufSchema::indexesOf));
    }

    private List<Descriptor> declaredMessages() {
        return Names.messages(file).stream()
                .filter(message -> !message.getOptions().getMapEntry())
                .toList();
    }

    private String print(FileDescriptor printed, Style style, MapEntries layout) {
        try {
            return SourcePrinter.print(printed, declarations, style, layout);
        } catch (InvalidSchemaException e) {
            throw new IllegalStateException("A schema with a canonical text cannot be printed", e);
        }
    }

    @Override
    public String serialized() {
        try {
            return Base64.getEncoder()
                    .encodeToString(DescriptorWriter.write(file, new Options(declarations))
                            .toByteArray());
        } catch (InvalidSchemaException e) {
            throw new IllegalStateException("A schema with a canonical text has no descriptor", e);
        }
    }

    @Override
    public Optional<String> recordName(List<Integer> messageIndexes) {
        return Optional.ofNullable(find(file, messageIndexes)).map(Descriptor::getFullName);
    }

    @Override
    public List<Integer> messageIndexes(@Nullable String message) throws SchemaMismatchException {
        return indexesOf(message == null ? message(List.of()) : named(message));
    }

    private static List<Integer> indexesOf(Descriptor message) {
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor level = message; level != null; level = level.getContainingType()) {
            indexes.addFirst(level.getIndex());
        }
        return List.copyOf(indexes);
    }

    private Descriptor named(String name) throws SchemaMismatchException {
        List<Descriptor> all = declaredMessages();
        for (String fullName : Names.candidates(file.getPackage(), name)) {
            for (Descriptor message : all) {
                if (message.getFullName().equals(fullName)) {
                    return message;
                }
            }
        }
        List<Descriptor> nested = all.stream()
                .filter(message -> message.getFullName().endsWith("." + name))
                .toList();
        if (nested.size() == 1) {
            return nested.getFirst();
        }
        List<String> choices = (nested.isEmpty() ? all : nested)
                .stream().limit(20).map(Descriptor::getFullName).toList();
        throw new SchemaMismatchException("The schema has " + (nested.isEmpty() ? "no message" : "several messages")
                + " named '" + name + "'. Choose one of: " + String.join(", ", choices));
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer) {
        var other = (ProtobufSchema) writer;
        return Compatibility.problems(file, this::metaParameters, other.file, other::metaParameters);
    }

    @Override
    public @Nullable Object decode(ByteBuffer payload, List<Integer> messageIndexes, Consumer<String> losses)
            throws SchemaMismatchException {
        return new MessageDecoder(declarations, payload.remaining(), losses)
                .decode(payload, message(messageIndexes), FieldPath.ROOT);
    }

    @Override
    public MessageChoice chooseMessage(ByteBuffer payload, List<Integer> writtenIndexes) {
        if (writtenIndexes.size() < 2) {
            return MessageChoice.of(writtenIndexes);
        }
        List<Descriptor> candidates = Stream.concat(
                        Stream.ofNullable(find(file, writtenIndexes)),
                        MapEntries.candidates(origin.compiled(), writtenIndexes).stream()
                                .map(this::inFile))
                .distinct()
                .toList();
        if (candidates.size() < 2) {
            return MessageChoice.of(candidates.isEmpty() ? writtenIndexes : indexesOf(candidates.getFirst()));
        }
        List<Descriptor> fitting = IntStream.range(0, candidates.size())
                .filter(i -> i >= CANDIDATES_CHECKED_MAX || fits(payload, candidates.get(i)))
                .mapToObj(candidates::get)
                .toList();
        // A payload with an unknown field fits none, but can still be decoded.
        List<Descriptor> possible = fitting.isEmpty() ? candidates : fitting;
        Descriptor chosen = possible.getFirst();
        if (possible.size() == 1) {
            return MessageChoice.of(indexesOf(chosen));
        }
        return new MessageChoice(
                indexesOf(chosen),
                "The record may be "
                        + possible.stream()
                                .limit(CANDIDATES_CHECKED_MAX)
                                .map(Descriptor::getFullName)
                                .collect(Collectors.joining(" or "))
                        + ", because producers number messages after a map differently. Declare nested messages before maps",
                !chosen.equals(candidates.getFirst()) || (entries == MapEntries.UNCOUNTED && !origin.isMarked()));
    }

    private Descriptor inFile(Descriptor compiled) {
        Descriptor parent = compiled.getContainingType();
        return parent == null
                ? file.findMessageTypeByName(compiled.getName())
                : inFile(parent).findNestedTypeByName(compiled.getName());
    }

    private boolean fits(ByteBuffer payload, Descriptor message) {
        try {
            PayloadCheck.validate(declarations, CodedInputStream.newInstance(payload.duplicate()), message);
            return true;
        } catch (SchemaMismatchException otherMessage) {
            return false;
        }
    }

    @Override
    public void validate(ByteBuffer payload, List<Integer> messageIndexes) throws SchemaMismatchException {
        PayloadCheck.validate(declarations, CodedInputStream.newInstance(payload.duplicate()), message(messageIndexes));
    }

    @Override
    public byte[] encode(JsonNode json, List<Integer> messageIndexes, InputNotation notation)
            throws SchemaMismatchException {
        return new MessageEncoder(declarations, notation.times())
                .message(message(messageIndexes), json, FieldPath.ROOT)
                .toByteArray();
    }

    @Override
    public DeclaredType declaredType(List<Integer> messageIndexes) throws SchemaMismatchException {
        return ProtobufDeclaredType.of(message(messageIndexes));
    }

    @Override
    public Map<String, FieldKind> fieldKinds(List<Integer> messageIndexes) {
        Descriptor message = find(file, messageIndexes);
        Map<String, FieldKind> kinds = new LinkedHashMap<>();
        if (message != null) {
            message.getFields().forEach(field -> kinds.put(field.getName(), MessageEncoder.kind(field)));
            message.getFields().forEach(field -> kinds.putIfAbsent(field.getJsonName(), MessageEncoder.kind(field)));
        }
        return kinds;
    }

    /** The {@code params} of a message's option {@code confluent.message_meta}. */
    public Map<String, String> metaParameters(Descriptor message) {
        return Options.withMeta(declarations).metaParameters(message.getOptions(), message.getFullName());
    }

    /** The {@code params} of a field's option {@code confluent.field_meta}. */
    public Map<String, String> metaParameters(FieldDescriptor field) {
        return Options.withMeta(declarations).metaParameters(field.getOptions(), field.getFullName());
    }

    public Descriptor message(List<Integer> indexes) throws SchemaMismatchException {
        Descriptor message = find(file, indexes);
        if (message == null) {
            throw new SchemaMismatchException(
                    "The schema has no message" + (indexes.isEmpty() ? "" : " with the indexes " + indexes));
        }
        return message;
    }

    /** No indexes mean the first message. */
    private static @Nullable Descriptor find(FileDescriptor file, List<Integer> indexes) {
        Descriptor message = null;
        for (int index : indexes.isEmpty() ? List.of(0) : indexes) {
            List<Descriptor> level = message == null ? file.getMessageTypes() : message.getNestedTypes();
            if (index >= 0
                    && index < level.size()
                    && level.get(index).getOptions().getMapEntry()) {
                // No record is the entry of a map. The producer has counted the entries in another way.
                level = level.stream()
                        .filter(nested -> !nested.getOptions().getMapEntry())
                        .toList();
                if (level.size() == 1) {
                    message = level.getFirst();
                    continue;
                }
            }
            if (index < 0 || index >= level.size()) {
                return null;
            }
            message = level.get(index);
        }
        return message;
    }
}
