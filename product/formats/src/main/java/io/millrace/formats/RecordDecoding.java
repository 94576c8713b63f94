package io.millrace.formats;

import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.MessageChoice;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the keys and values of records, by their schemas or with chosen decoders. Bytes that cannot be decoded stay bytes, with the reason.
 * Those with a schema id are never guessed, because Avro has neither names nor types, and often looks like Protobuf or text. Safe for any thread.
 *
 * @param schemas null if there is no registry to ask
 */
public record RecordDecoding(@Nullable SchemaCache schemas, Decoding key, Decoding value) {
    public static final RecordDecoding WITHOUT_REGISTRY = new RecordDecoding(null, Decoding.AUTO, Decoding.AUTO);

    /** Without a registry, bytes with a higher number after a zero more likely have another format. */
    private static final int LIKELY_ID_MAX = 1 << 24;

    private static final int JSON_BYTES_PER_BYTE = 30;
    /** A byte of Avro or Protobuf can stand for a whole object. */
    private static final int TREE_BYTES_PER_BYTE = 100;

    /**
     * Estimates the heap that the decoded key and value of a record take. Trees end at about a million values, except for those of the
     * decoder for JSON.
     */
    public long treeBytes(long recordBytes) {
        long bytes =
                Math.min(TREE_BYTES_PER_BYTE * recordBytes, Runtime.getRuntime().maxMemory() / 4);
        return key == Decoding.JSON || value == Decoding.JSON
                ? Math.max(bytes, JSON_BYTES_PER_BYTE * recordBytes)
                : bytes;
    }

    /**
     * Decodes a whole key or value, without changing the position of the buffer. Blocks while a schema is fetched.
     *
     * @throws IOException if the bytes need a schema, and the registry cannot be reached or rejects the request
     */
    public DecodedBytes decode(RecordPart part, ByteBuffer bytes, Iterable<Header> headers) throws IOException {
        return switch (part == RecordPart.KEY ? key : value) {
            case AUTO -> auto(bytes, part.idHeader(headers));
            case TEXT -> DecodedBytes.text(bytes);
            case JSON -> json(bytes);
            case INT32 -> DecodedBytes.int32(bytes);
            case INT64 -> DecodedBytes.int64(bytes);
            case UUID -> DecodedBytes.uuid(bytes);
            case HEX -> DecodedBytes.hex(bytes);
        };
    }

    /**
     * Decodes for display. A failure of the registry is the problem of the result. Of a value that is too large to be structured, only about so
     * many bytes are read.
     */
    public DecodedBytes preview(RecordPart part, ByteBuffer bytes, Iterable<Header> headers, int bytesMax) {
        ByteBuffer start = DecodedBytes.start(bytes, bytesMax);
        Decoding chosen = part == RecordPart.KEY ? key : value;
        boolean needsAllBytes = chosen == Decoding.AUTO
                ? part.idHeader(headers) != null || FramedBytes.prefixId(bytes) > 0
                : chosen != Decoding.TEXT && chosen != Decoding.HEX;
        if (needsAllBytes && bytes.remaining() > DecodedBytes.STRUCTURED_BYTES_MAX) {
            return DecodedBytes.undecoded(
                    start, null, "The " + part.label() + " is not decoded, because it is larger than 2 MiB");
        }
        try {
            return decode(part, start, headers);
        } catch (IOException e) {
            return DecodedBytes.undecoded(start, null, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns true if a search has to decode the bytes to see their content: they name a schema, or are no plain text. It is quick, so that a
     * search passes millions of other records.
     */
    public static boolean isEncoded(RecordPart part, ByteBuffer bytes, Iterable<Header> headers) {
        return part.idHeader(headers) != null || !TextContent.mayBePrintable(bytes);
    }

    /** Returns why a search has seen only the bytes, or null. Without a known schema, 8 bytes are most likely an integer, and 16 a UUID. */
    public static @Nullable String searchProblem(ByteBuffer bytes, DecodedBytes decoded) {
        boolean isNumber = decoded.schemaId() == null
                && !hasLikelyPrefix(bytes)
                && (bytes.remaining() == Long.BYTES || bytes.remaining() == 2 * Long.BYTES);
        return decoded.format().equals(DecodedBytes.BINARY) && !isNumber ? decoded.problem() : null;
    }

    /** As {@link #searchProblem}, but 16 bytes are no UUID if they begin with the id of a schema that cannot be read. */
    public @Nullable String unreadProblem(ByteBuffer bytes, DecodedBytes decoded) {
        return bytes.remaining() == 2 * Long.BYTES && namesUnreadableSchema(bytes)
                ? decoded.problem()
                : searchProblem(bytes, decoded);
    }

    boolean namesUnreadableSchema(ByteBuffer bytes) {
        int id = FramedBytes.prefixId(bytes);
        return schemas != null && id > 0 && schemas.isUnreadable(id);
    }

    /** Whether the bytes were written with another registry, which has given them an id that this one has never assigned. */
    boolean namesForeignSchema(@Nullable ByteBuffer bytes) {
        return schemas != null
                && bytes != null
                && hasLikelyPrefix(bytes)
                && schemas.isUnassigned(FramedBytes.prefixId(bytes));
    }

    /** As {@link #decode}, but on a cluster without a registry the bytes stay undecoded. Other records of the topic may need no schema. */
    public DecodedBytes decodeIfPossible(RecordPart part, ByteBuffer bytes, Iterable<Header> headers)
            throws IOException {
        try {
            return decode(part, bytes, headers);
        } catch (IOException e) {
            if (e.getCause() instanceof RegistryErrorException error
                    && error.status() == RegistryErrorException.NO_REGISTRY) {
                return DecodedBytes.undecoded(bytes, null, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    private DecodedBytes auto(ByteBuffer bytes, byte @Nullable [] header) throws IOException {
        Optional<FramedBytes> found;
        try {
            found = FramedBytes.of(bytes, header);
        } catch (SchemaMismatchException e) {
            return DecodedBytes.undecoded(bytes, null, String.valueOf(e.getMessage()));
        }
        // Small integers begin like a prefix with the id 0, which no registry gives.
        if (found.isEmpty() || (header == null && FramedBytes.prefixId(bytes) == 0)) {
            return DecodedBytes.guess(bytes);
        }
        FramedBytes framed = found.get();
        SchemaId id = framed.id();
        if (schemas == null) {
            return withoutSchema(bytes, framed, "There is no schema registry to ask for schema " + id);
        }
        try {
            Optional<ParsedSchema> schema = header == null && bytes.remaining() == Long.BYTES
                    ? schemas.findDoubtful(FramedBytes.prefixId(bytes))
                    : schemas.find(id);
            return schema.isEmpty()
                    ? withoutSchema(bytes, framed, "Schema " + id + " is not in the registry")
                    : bySchema(bytes, framed, schema.get());
        } catch (InvalidSchemaException e) {
            return withoutSchema(bytes, framed, "Schema " + id + " cannot be used: " + e.getMessage());
        } catch (IOException e) {
            String reason = "Cannot read schema " + id + ": " + e.getMessage();
            DecodedBytes result = withoutSchema(bytes, framed, reason);
            if (result.problem() != null && (isLikelyId(bytes, framed) || !isFinal(e))) {
                throw new IOException(reason, e);
            }
            return result;
        }
    }

    /** The user may not read the schema, or the cluster has no registry. Unlike an outage, that must not fail bytes that only resemble an id. */
    private static boolean isFinal(IOException failure) {
        return failure instanceof RegistryErrorException error
                && (error.status() == 403 || error.status() == RegistryErrorException.NO_REGISTRY);
    }

    private static DecodedBytes bySchema(ByteBuffer bytes, FramedBytes framed, ParsedSchema schema) {
        try {
            FramedBytes.Payload payload = framed.payload(schema);
            MessageChoice choice = payload.message(schema);
            List<Integer> indexes = choice.indexes();
            var firstLoss = new AtomicReference<@Nullable String>();
            var invalidText = new AtomicReference<@Nullable String>();
            Object content = schema.decode(
                    payload.bytes(),
                    indexes,
                    loss -> (loss.endsWith(ParsedSchema.NOT_UTF8) ? invalidText : firstLoss).compareAndSet(null, loss));
            String notText = invalidText.get();
            if (notText != null) {
                return DecodedBytes.undecoded(bytes, framed.id(), notText);
            }
            String ambiguity = choice.ambiguity();
            if (ambiguity != null && choice.isArbitrary()) {
                return DecodedBytes.undecoded(bytes, framed.id(), ambiguity);
            }
            String message = indexes.isEmpty() || indexes.equals(List.of(0))
                    ? null
                    : schema.recordName(indexes).orElse(null);
            return new DecodedBytes(
                    schema.type().label() + ", schema " + framed.id(),
                    content,
                    framed.id(),
                    ambiguity,
                    message,
                    firstLoss.get());
        } catch (SchemaMismatchException e) {
            return withoutSchema(bytes, framed, "The bytes do not fit schema " + framed.id() + ": " + e.getMessage());
        }
    }

    /** Only JSON can be read without its schema. */
    private static DecodedBytes withoutSchema(ByteBuffer bytes, FramedBytes framed, String reason) {
        SchemaId id = framed.id();
        Optional<Object> json = bytes.remaining() > DecodedBytes.STRUCTURED_BYTES_MAX
                ? Optional.empty()
                : JsonContent.read(Utils.toArray(framed.afterId()));
        if (json.isPresent()) {
            return new DecodedBytes(DecodedBytes.JSON + ", schema " + id, json.get(), id, null);
        }
        if (isLikelyId(bytes, framed)) {
            return DecodedBytes.undecoded(bytes, id, reason);
        }
        DecodedBytes guess = DecodedBytes.guess(bytes); // JSON in UTF-16 can begin with zero
        return guess.format().equals(DecodedBytes.JSON)
                ? guess
                : DecodedBytes.undecoded(
                        bytes, null, reason + ". The bytes may have another format, such as an integer");
    }

    private static boolean isLikelyId(ByteBuffer bytes, FramedBytes framed) {
        return framed.hasIdInHeader() || hasLikelyPrefix(bytes);
    }

    /** Eight bytes that begin with zero are more likely a 64-bit integer. One in 65,536 random UUIDs begins like a schema id. */
    static boolean hasLikelyPrefix(ByteBuffer bytes) {
        int id = FramedBytes.prefixId(bytes);
        return id > 0 && id < LIKELY_ID_MAX && bytes.remaining() != Long.BYTES && !isRandomUuid(bytes);
    }

    private static boolean isRandomUuid(ByteBuffer bytes) {
        if (bytes.remaining() != 2 * Long.BYTES) {
            return false;
        }
        var uuid = new UUID(bytes.getLong(bytes.position()), bytes.getLong(bytes.position() + Long.BYTES));
        return uuid.variant() == 2 && uuid.version() == 4;
    }

    private static DecodedBytes json(ByteBuffer bytes) {
        int id = FramedBytes.prefixId(bytes);
        ByteBuffer text = bytes.duplicate().position(bytes.position() + (id > 0 ? FramedBytes.PREFIX_BYTES : 0));
        try {
            Object content = JsonContent.readAny(Utils.toArray(text));
            return id > 0
                    ? new DecodedBytes(DecodedBytes.JSON + ", schema " + id, content, new SchemaId.Numeric(id), null)
                    : new DecodedBytes(DecodedBytes.JSON, content);
        } catch (IOException e) {
            return DecodedBytes.undecoded(bytes, null, "The bytes are not one JSON value");
        }
    }
}
