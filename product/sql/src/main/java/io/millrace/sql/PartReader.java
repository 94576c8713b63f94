package io.millrace.sql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.JsonProblems;
import io.millrace.formats.schema.NamedBranch;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaType;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.text.ComparedField;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Decodes the keys or the values of a topic into JSON with the fields that a query uses, and infers their SQL type. Safe for any thread. */
final class PartReader {
    private static final int DEPTH_MAX = 100;
    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .build())
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .build())
            .build();

    private final String topic;
    private final RecordPart part;
    private final RecordDecoding decoding;
    private final Decoding chosen;
    private final Shape shape;
    private final boolean infersTypes;

    /** The topics of a pattern can have unrelated schemas of the same name, which must not give each other defaults. */
    private final Map<String, SeenSchemas> seenByTopic = new ConcurrentHashMap<>();

    private int widenings;

    /** @param use if it does not use this part, the reader gives all fields under their own names, and infers nothing */
    PartReader(RecordPart part, RecordDecoding decoding, TableUse use) {
        this(part, decoding, use, _ -> false);
    }

    /** @param isCompared names the fields whose texts it examines for {@link #comparedFields} */
    PartReader(RecordPart part, RecordDecoding decoding, TableUse use, Predicate<String> isCompared) {
        this.topic = use.topic();
        this.infersTypes = use.uses(part.label());
        this.part = part;
        this.decoding = decoding;
        this.chosen = part == RecordPart.KEY ? decoding.key() : decoding.value();
        this.shape = new Shape(part.label(), isCompared);
        use.paths().stream()
                .filter(path -> path.getFirst().equals(part.label()))
                .forEach(path -> shape.use(path.subList(1, path.size())));
    }

    RecordPart part() {
        return part;
    }

    /** Counts the values that did not fit the type so far. Only for a reader that one thread uses. */
    int widenings() {
        return widenings;
    }

    boolean hasField(String name) {
        return shape.hasName(name);
    }

    synchronized String type(Shape.Typing typing) {
        return shape.type(typing, _ -> {});
    }

    /** Changes whenever records that were read earlier may have got further defaults. */
    int schemaChanges() {
        return seenByTopic.values().stream().mapToInt(SeenSchemas::changes).sum();
    }

    boolean examinesTexts() {
        return shape.examinesTexts();
    }

    synchronized List<ComparedField> comparedFields() {
        return shape.comparedFields(topic).toList();
    }

    /** Returns the paths of the fields that the query reads, but that no record has, and no schema of a record declares. */
    synchronized List<String> missingFields(FieldRoles roles) {
        List<String> paths = new ArrayList<>();
        List<DeclaredType> types = seenByTopic.values().stream()
                .flatMap(seen -> seen.types().stream())
                .toList();
        shape.findMissingFields(types, roles, paths::add);
        return paths;
    }

    synchronized void findMisreadFields(Supplier<FieldRoles> roles, Set<String> names, Consumer<String> problems) {
        shape.findMisreadFields(roles, names, withTopic(problems));
    }

    /** Describes what the query's use of the fields has changed in their types. */
    synchronized void warnOfUses(Shape.Typing typing, Consumer<String> warnings) {
        shape.type(typing, withTopic(warnings));
    }

    private Consumer<String> withTopic(Consumer<String> warnings) {
        return text -> warnings.accept("In topic '" + topic + "', " + text);
    }

    synchronized void warnings(WarningKind kind, Consumer<String> warnings) {
        if (kind == WarningKind.MISSING_FIELD) {
            missingFields(FieldRoles.NONE)
                    .forEach(
                            path -> withTopic(warnings)
                                    .accept(
                                            path
                                                    + " is NULL, because no record that was read has this field. Names of fields are case-sensitive."));
        } else {
            shape.warnOfTypes(withTopic(warnings));
        }
    }

    /**
     * Returns null for a record without this part.
     *
     * @throws UncheckedIOException if the schema registry fails
     */
    @Nullable
    String read(ConsumerRecord<byte[], byte[]> record) throws SchemaMismatchException {
        byte[] bytes = part == RecordPart.KEY ? record.key() : record.value();
        if (bytes == null) {
            return null;
        }
        try {
            boolean isPlainJson = (chosen == Decoding.AUTO || chosen == Decoding.JSON)
                    && startsObject(bytes)
                    && part.idHeader(record.headers()) == null;
            return isPlainJson ? copy(bytes, DeclaredType.NONE, record) : decode(bytes, record);
        } catch (JsonProcessingException e) {
            throw new SchemaMismatchException("It is not valid JSON: " + JsonProblems.describe(e), e);
        } catch (InvalidSchemaException | NumberFormatException e) {
            throw new SchemaMismatchException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean startsObject(byte[] bytes) {
        int next = 1;
        while (next < bytes.length && Character.isWhitespace(bytes[next])) {
            next++;
        }
        return next < bytes.length && bytes[0] == '{' && bytes[next] == '"';
    }

    private String decode(byte[] bytes, ConsumerRecord<byte[], byte[]> record)
            throws IOException, SchemaMismatchException, InvalidSchemaException {
        DecodedBytes decoded = decoding.decode(part, ByteBuffer.wrap(bytes), record.headers());
        if (decoded.problem() != null) {
            throw new SchemaMismatchException(decoded.problem());
        }
        boolean isGuess = decoded.schemaId() == null && decoded.format().equals("Protobuf");
        if (isGuess || decoded.content() instanceof byte[]) {
            return binary(decoded.content() instanceof byte[] content ? content : bytes, record);
        }
        SeenSchemas.Version version = version(decoded, record.topic());
        var text = new ByteArrayOutputStream();
        try (var json = JSON.createGenerator(text)) {
            if (decoded.format().startsWith(DecodedBytes.JSON)) {
                decoded.writeContent(ByteBuffer.wrap(bytes), json);
            } else {
                json.writePOJO(version.withDefaults(withoutBranchNames(decoded.content())));
            }
        }
        return copy(text.toByteArray(), version, record);
    }

    private synchronized String binary(byte[] bytes, ConsumerRecord<byte[], byte[]> record)
            throws SchemaMismatchException {
        if (shape.needsObject()) {
            throw new SchemaMismatchException(
                    "The query reads its fields, but it is neither JSON nor a record with a schema id");
        }
        if (!shape.holds(Traits.BYTES, 0, 0)) {
            shape.widen(Traits.BYTES, 0, 0, place(record));
        }
        return '"' + Base64.getEncoder().encodeToString(bytes) + '"';
    }

    static @Nullable Object withoutBranchNames(@Nullable Object content) {
        return switch (content) {
            case NamedBranch branch -> withoutBranchNames(branch.isRecord() ? branch.asObject() : branch.value());
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
                map.forEach((name, value) -> fields.put(name, withoutBranchNames(value)));
                yield fields;
            }
            case List<?> list ->
                list.stream().map(PartReader::withoutBranchNames).toList();
            case null, default -> content;
        };
    }

    private SeenSchemas.Version version(DecodedBytes decoded, String source)
            throws IOException, InvalidSchemaException, SchemaMismatchException {
        SchemaCache schemas = decoding.schemas();
        SchemaId id = decoded.schemaId();
        ParsedSchema schema = schemas == null || id == null || chosen != Decoding.AUTO
                ? null
                : schemas.find(id).orElse(null);
        if (schemas == null || schema == null || id == null) {
            return SeenSchemas.Version.NONE;
        }
        SeenSchemas seen = seenByTopic.computeIfAbsent(source, _ -> new SeenSchemas());
        if (schema.type() != SchemaType.JSON && !seen.has(id, decoded.message())) {
            addLatestVersion(seen, schemas, source, schema.recordName(schema.messageIndexes(decoded.message())));
        }
        return seen.add(id, schema, decoded.message());
    }

    /** The records may all be older than a field. The three subjects are those of the usual naming strategies. */
    private void addLatestVersion(SeenSchemas seen, SchemaCache schemas, String source, Optional<String> recordName)
            throws IOException, InvalidSchemaException {
        if (recordName.isEmpty()) {
            return;
        }
        String name = recordName.get();
        for (String subject : List.of(source + '-' + part.label(), source + '-' + name, name)) {
            Optional<SchemaId> id = schemas.latestId(subject);
            Optional<ParsedSchema> latest = id.isEmpty() ? Optional.empty() : schemas.find(id.get());
            if (id.isPresent() && latest.isPresent()) {
                seen.addIfDeclared(id.get(), latest.get(), name);
                return;
            }
        }
    }

    /** Widens the type only after the whole value has been parsed, so that a skipped record does not change it. */
    private String copy(byte[] json, DeclaredType declared, ConsumerRecord<byte[], byte[]> record)
            throws IOException, SchemaMismatchException {
        try (JsonParser parser = JSON.getFactory().createParser(json)) {
            String copy = new FieldCopy(parser, null).copy(infersTypes ? shape : null, declared);
            if (copy != null) {
                return copy;
            }
        }
        synchronized (this) {
            widenings++;
            while (true) {
                int regroupings = shape.regroupings();
                try (JsonParser parser = JSON.getFactory().createParser(json)) {
                    String copy = new FieldCopy(parser, place(record)).copy(shape, declared);
                    if (shape.regroupings() == regroupings) {
                        return Objects.requireNonNull(copy);
                    }
                }
            }
        }
    }

    static String place(ConsumerRecord<?, ?> record) {
        return "offset " + record.offset() + " of partition " + record.partition();
    }
}
