package io.millrace.cli.registry;

import io.millrace.formats.DecodedBytes;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys or values with a schema from a file, whether or not they have the id of a registry.
 *
 * @param message the indexes of the Protobuf message that the user has chosen; null for that which a record names, or else the first
 */
public record LocalSchema(
        String file, ParsedSchema schema, @Nullable List<Integer> message) {
    /** Bytes that do not fit stay bytes, with the reason. */
    DecodedBytes decode(byte[] bytes, byte @Nullable [] idHeader) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        try {
            Optional<FramedBytes> framed = FramedBytes.of(buffer, idHeader);
            List<Integer> first = message == null ? schema.messageIndexes(null) : message;
            // Avro without an id can begin with the same bytes as an id.
            if (framed.isEmpty() || (idHeader == null && fits(buffer, first))) {
                return read(buffer, first, null);
            }
            FramedBytes.Payload payload = framed.get().payload(schema);
            return read(
                    payload.bytes(),
                    message == null ? payload.message(schema).indexes() : message,
                    framed.get().id());
        } catch (SchemaMismatchException e) {
            return new DecodedBytes(
                    DecodedBytes.BINARY, bytes, null, "The bytes do not fit " + file + ": " + e.getMessage());
        }
    }

    private boolean fits(ByteBuffer payload, List<Integer> indexes) {
        try {
            schema.validate(payload, indexes);
            return true;
        } catch (SchemaMismatchException _) {
            return false;
        }
    }

    private DecodedBytes read(ByteBuffer payload, List<Integer> indexes, @Nullable SchemaId id)
            throws SchemaMismatchException {
        schema.validate(payload, indexes);
        List<String> losses = new ArrayList<>();
        Object content = schema.decode(payload, indexes, losses::add);
        for (String loss : losses) {
            if (loss.endsWith(ParsedSchema.NOT_UTF8)) {
                throw new SchemaMismatchException(loss);
            }
        }
        String name = indexes.isEmpty() || indexes.equals(List.of(0))
                ? null
                : schema.recordName(indexes).orElse(null);
        return new DecodedBytes(
                schema.type().label() + ", " + file,
                content,
                id,
                null,
                name,
                losses.isEmpty() ? null : losses.getFirst());
    }
}
