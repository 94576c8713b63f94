package io.millrace.formats.registry;

import io.millrace.formats.schema.MessageChoice;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * A key or value with a schema id, which is either in front of the payload or in a header ({@link RecordPart#headerName}). A header takes
 * precedence. No method changes the position of a buffer that it is given.
 *
 * <pre>
 * prefix:  0 | id (int32)      | message indexes | payload
 * header:  1 | GUID (16 bytes) | message indexes            the key or value is the payload
 *          0 | id (int32)      | message indexes
 * </pre>
 *
 * Only Protobuf has message indexes: their number and each index, as zigzag varints. A single zero stands for {@code [0]}.
 */
public final class FramedBytes {
    /** The result of {@link #prefixId} for bytes without an id. */
    public static final int NO_ID = -1;

    public static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private static final byte ID_MAGIC = 0;
    private static final byte GUID_MAGIC = 1;
    private static final int GUID_HEADER_BYTES = 1 + 2 * Long.BYTES;
    private static final List<Integer> FIRST_MESSAGE = List.of(0);
    /** A Protobuf message begins with at least this byte: field 1, wire type 0. */
    private static final int SMALLEST_TAG = 8;

    private final SchemaId id;
    /** The bytes of the header after the id; null for a prefix. */
    private final @Nullable ByteBuffer headerRest;

    private final ByteBuffer rest;

    /** @param bytes the encoded record, without id and message indexes */
    public record Payload(List<Integer> messageIndexes, ByteBuffer bytes) {
        public MessageChoice message(ParsedSchema schema) {
            return schema.chooseMessage(bytes, messageIndexes);
        }
    }

    private FramedBytes(SchemaId id, @Nullable ByteBuffer headerRest, ByteBuffer rest) {
        this.id = id;
        this.headerRest = headerRest;
        this.rest = rest;
    }

    /** The id in the prefix of the remaining bytes, or {@link #NO_ID}. Allocates nothing. */
    public static int prefixId(ByteBuffer bytes) {
        return prefixId(bytes, bytes.position(), bytes.remaining());
    }

    /**
     * The id in the prefix of a key or value within a buffer, or {@link #NO_ID}. Allocates nothing.
     *
     * @param length of the key or value. Only its first {@link #PREFIX_BYTES} are read
     */
    public static int prefixId(ByteBuffer bytes, int start, int length) {
        return length < PREFIX_BYTES || bytes.get(start) != ID_MAGIC ? NO_ID : Math.max(NO_ID, bytes.getInt(start + 1));
    }

    /** The id in the value of an id header. Empty if it is malformed. */
    public static Optional<SchemaId> headerId(ByteBuffer header) {
        int start = header.position();
        if (header.remaining() >= GUID_HEADER_BYTES && header.get(start) == GUID_MAGIC) {
            return Optional.of(
                    new SchemaId.Guid(new UUID(header.getLong(start + 1), header.getLong(start + 1 + Long.BYTES))));
        }
        int id = prefixId(header);
        return id == NO_ID ? Optional.empty() : Optional.of(new SchemaId.Numeric(id));
    }

    /**
     * Finds the id of a key or value. Empty if it has none.
     *
     * @param header the value of its id header, or null
     * @throws SchemaMismatchException if the header is malformed
     */
    public static Optional<FramedBytes> of(ByteBuffer bytes, byte @Nullable [] header) throws SchemaMismatchException {
        if (header == null) {
            int id = prefixId(bytes);
            return id == NO_ID
                    ? Optional.empty()
                    : Optional.of(new FramedBytes(new SchemaId.Numeric(id), null, after(bytes, PREFIX_BYTES)));
        }
        ByteBuffer headerBytes = ByteBuffer.wrap(header);
        SchemaId id = headerId(headerBytes)
                .orElseThrow(() -> new SchemaMismatchException("The header with the schema id is malformed: its "
                        + header.length + " bytes are neither 1 and a GUID nor 0 and an id"));
        int idBytes = id instanceof SchemaId.Guid ? GUID_HEADER_BYTES : PREFIX_BYTES;
        return Optional.of(new FramedBytes(id, after(headerBytes, idBytes), bytes.slice()));
    }

    /**
     * Puts the prefix in front of a payload.
     *
     * @param messageIndexes empty unless the schema is Protobuf
     */
    public static byte[] withPrefix(int id, List<Integer> messageIndexes, byte[] payload) {
        List<Integer> varints = new ArrayList<>(messageIndexes);
        if (!varints.isEmpty() && !varints.equals(FIRST_MESSAGE)) {
            varints.addFirst(messageIndexes.size());
        }
        int indexBytes = varints.stream().mapToInt(ByteUtils::sizeOfVarint).sum();
        ByteBuffer framed = ByteBuffer.allocate(PREFIX_BYTES + indexBytes + payload.length);
        framed.put(ID_MAGIC).putInt(id);
        varints.forEach(varint -> ByteUtils.writeVarint(varint, framed));
        return framed.put(payload).array();
    }

    public SchemaId id() {
        return id;
    }

    public boolean hasIdInHeader() {
        return headerRest != null;
    }

    /** The key or value without the id. After a prefix, that of Protobuf still begins with the message indexes. */
    public ByteBuffer afterId() {
        return rest.duplicate();
    }

    /**
     * Separates the message indexes from the payload. Some clients, such as the one for KafkaJS, write none after the prefix. So bytes that
     * select no message count as the first message, and fail when they are decoded or validated if they are not.
     *
     * @throws SchemaMismatchException if the message indexes are malformed, and the bytes cannot be a message either
     */
    public Payload payload(ParsedSchema schema) throws SchemaMismatchException {
        ByteBuffer bytes = afterId();
        if (schema.type() != SchemaType.PROTOBUF) {
            return new Payload(List.of(), bytes);
        }
        if (headerRest != null) {
            return new Payload(
                    headerRest.hasRemaining() ? readMessageIndexes(headerRest.duplicate()) : FIRST_MESSAGE, bytes);
        }
        if (bytes.hasRemaining() && Byte.toUnsignedInt(bytes.get(bytes.position())) < SMALLEST_TAG) {
            return new Payload(readMessageIndexes(bytes), bytes);
        }
        return withManyIndexes(schema).orElseGet(() -> new Payload(FIRST_MESSAGE, bytes));
    }

    /** The first byte is either the number of four or more indexes, or the tag of a field. */
    private Optional<Payload> withManyIndexes(ParsedSchema schema) {
        ByteBuffer bytes = afterId();
        try {
            List<Integer> indexes = readMessageIndexes(bytes);
            if (schema.recordName(indexes).isEmpty()) {
                return Optional.empty();
            }
            schema.validate(bytes, indexes);
            return Optional.of(new Payload(indexes, bytes));
        } catch (SchemaMismatchException noIndexes) {
            return Optional.empty();
        }
    }

    private static List<Integer> readMessageIndexes(ByteBuffer input) throws SchemaMismatchException {
        int count = readIndex(input);
        if (count == 0) {
            return FIRST_MESSAGE;
        }
        if (count > SchemaLimits.DEPTH_MAX) {
            throw new SchemaMismatchException("The record has " + count
                    + " message indexes after the schema id, but the limit is " + SchemaLimits.DEPTH_MAX);
        }
        List<Integer> indexes = new ArrayList<>(count);
        while (indexes.size() < count) {
            indexes.add(readIndex(input));
        }
        return indexes;
    }

    private static int readIndex(ByteBuffer input) throws SchemaMismatchException {
        int index;
        try {
            index = ByteUtils.readVarint(input);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new SchemaMismatchException("The message indexes after the schema id are missing or incomplete", e);
        }
        if (index < 0) {
            throw new SchemaMismatchException("The message indexes after the schema id contain " + index);
        }
        return index;
    }

    private static ByteBuffer after(ByteBuffer bytes, int skipped) {
        return bytes.slice(bytes.position() + skipped, bytes.remaining() - skipped);
    }
}
