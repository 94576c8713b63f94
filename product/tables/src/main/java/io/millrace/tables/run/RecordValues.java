package io.millrace.tables.run;

import io.millrace.formats.ByteText;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.Decoding;
import io.millrace.formats.JsonContent;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordText;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.tables.column.DeclaredColumns;
import io.millrace.tables.column.MisfitException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.iceberg.types.Type;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Decodes keys and values for a table. For one thread. A failure of the registry is an {@link UncheckedIOException}. */
final class RecordValues {
    private final RecordDecoding decoding;

    /** The schemas whose types the encoder of this batch has got. */
    private final Set<String> declared = new HashSet<>();

    RecordValues(RecordDecoding decoding) {
        this.decoding = decoding;
    }

    /** Returns true if the value can only be JSON without a schema. */
    boolean isPlainObject(ConsumerRecord<byte[], byte[]> entry) {
        byte[] value = entry.value();
        return (decoding.value() == Decoding.AUTO || decoding.value() == Decoding.JSON)
                && value != null
                && value.length > 1
                && value[0] == '{'
                && value[1] == '"'
                && RecordPart.VALUE.idHeader(entry.headers()) == null;
    }

    /** A key without a schema keeps its bytes, because a guess could make two keys the same. */
    @Nullable
    String key(ConsumerRecord<byte[], byte[]> entry) throws MisfitException {
        byte[] key = entry.key();
        if (key == null) {
            return null;
        }
        boolean mayHaveSchema = (key.length > 0 && key[0] == 0) || RecordPart.KEY.idHeader(entry.headers()) != null;
        if (decoding.key() == Decoding.AUTO && !mayHaveSchema) {
            return ByteText.of(key);
        }
        DecodedBytes decoded = decode(RecordPart.KEY, key, entry);
        if (decoding.key() != Decoding.AUTO) {
            requireDecoded(RecordPart.KEY, decoded);
        } else if (decoded.schemaId() == null || decoded.problem() != null) {
            return "base64:" + Base64.getEncoder().encodeToString(key);
        }
        return ByteText.of(RecordText.of(ByteBuffer.wrap(key), decoded));
    }

    /** @param types gets the type of each schema once */
    @Nullable
    Object value(ConsumerRecord<byte[], byte[]> entry, Consumer<Type> types) throws MisfitException {
        byte[] value = entry.value();
        if (value == null) {
            return null;
        }
        if (isPlainObject(entry)) {
            return json(value);
        }
        DecodedBytes decoded = decode(RecordPart.VALUE, value, entry);
        SchemaId id = decoded.schemaId();
        if (id == null
                && (decoded.content() instanceof byte[] || decoded.format().equals("Protobuf"))
                && decoding.value() == Decoding.AUTO) {
            return value; // the fields of a message without a schema are only a guess
        }
        requireDecoded(RecordPart.VALUE, decoded);
        declare(decoded, types);
        if (decoded.format().startsWith(DecodedBytes.JSON)
                && decoded.content() != null
                && !(decoded.content() instanceof String)) {
            return json(RecordText.of(ByteBuffer.wrap(value), decoded)); // the decoded numbers are rounded
        }
        return decoded.content();
    }

    /** Gives only the type of the value's schema, as {@link #value} does. */
    void declare(ConsumerRecord<byte[], byte[]> entry, Consumer<Type> types) {
        if (entry.value() != null && !isPlainObject(entry)) {
            declare(decode(RecordPart.VALUE, entry.value(), entry), types);
        }
    }

    private void declare(DecodedBytes decoded, Consumer<Type> types) {
        SchemaId id = decoded.schemaId();
        if (id != null
                && decoded.problem() == null
                && decoding.value() == Decoding.AUTO
                && declared.add(id + " " + decoded.message())) {
            declaredType(id, decoded.message()).ifPresent(types);
        }
    }

    private static Object json(byte @Nullable [] bytes) throws MisfitException {
        return Optional.ofNullable(bytes)
                .filter(ByteText::isUtf8)
                .flatMap(JsonContent::readExact)
                .orElseThrow(
                        () -> new MisfitException("The value is not valid JSON in UTF-8, or has more than 64 levels"));
    }

    private DecodedBytes decode(RecordPart part, byte[] bytes, ConsumerRecord<byte[], byte[]> entry) {
        try {
            return decoding.decode(part, ByteBuffer.wrap(bytes), entry.headers());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static void requireDecoded(RecordPart part, DecodedBytes decoded) throws MisfitException {
        if (decoded.problem() != null) {
            throw new MisfitException("The " + part.label() + " cannot be decoded: " + decoded.problem(), true);
        }
    }

    /** JSON can be read also if its schema is missing or unusable. Its values then decide about the types. */
    private Optional<Type> declaredType(SchemaId id, @Nullable String message) {
        try {
            SchemaCache schemas = decoding.schemas();
            Optional<ParsedSchema> schema = schemas == null ? Optional.empty() : schemas.find(id);
            return schema.isEmpty() ? Optional.empty() : DeclaredColumns.of(schema.get(), message);
        } catch (InvalidSchemaException | SchemaMismatchException unusable) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read schema " + id + ": " + e.getMessage(), e);
        }
    }
}
