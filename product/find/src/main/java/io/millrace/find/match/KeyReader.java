package io.millrace.find.match;

import com.google.common.hash.Hashing;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.DecodedJson;
import io.millrace.formats.Decoding;
import io.millrace.formats.KeySearch;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.ShortPayloadGuess;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Decodes keys for a comparison with the {@linkplain KeySearch#forms forms} of a wanted key. For one thread, and for one user. */
public final class KeyReader {
    /** A key with a higher number after a zero has another format, such as a UUID. */
    private static final int SCHEMA_ID_MAX = 1 << 24;

    private static final long NO_SCHEMA = 0;
    private static final long UNASSIGNED = 1;
    private static final int FINGERPRINTS_MAX = 1_000;

    private final SchemaCache schemas;
    private final RecordDecoding decoding;
    private final Map<SchemaId, Long> fingerprints = new HashMap<>();

    /**
     * @param texts the bytes of the key, and what they decode to
     * @param schema the id and the fingerprint of the schema on which the texts depend
     * @param problem why the texts lack the decoded key
     * @param guess what the key may decode to, if it can also be an integer
     */
    public record Key(
            List<ByteBuffer> texts,
            Map<SchemaId, Long> schema,
            Optional<String> problem,
            Optional<ShortPayloadGuess> guess) {
        Key(List<ByteBuffer> texts, Map<SchemaId, Long> schema, Optional<String> problem) {
            this(texts, schema, problem, Optional.empty());
        }
    }

    KeyReader(SchemaCache schemas) {
        this.schemas = schemas;
        this.decoding = new RecordDecoding(schemas, Decoding.AUTO, Decoding.AUTO);
    }

    /** Whether a key within a buffer stands only for its bytes, unless a header names its schema. */
    public static boolean isPlain(ByteBuffer bytes, int at, int length) {
        return length == 0 || !(KeySearch.mayHaveContents(bytes, at, length) || hasSchemaId(bytes, at, length));
    }

    private static boolean hasSchemaId(ByteBuffer bytes, int at, int length) {
        int id = FramedBytes.prefixId(bytes, at, length);
        return id > 0 && id < SCHEMA_ID_MAX;
    }

    /** Blocks while a schema is fetched. */
    public Key read(Record entry) {
        ByteBuffer key = entry.key();
        List<ByteBuffer> texts = new ArrayList<>(2);
        if (key == null) {
            return new Key(texts, Map.of(), Optional.empty());
        }
        add(key, texts);
        List<Header> headers = Arrays.asList(entry.headers());
        byte[] idHeader = RecordPart.KEY.idHeader(headers);
        if (key.remaining() > KeySearch.DECODED_BYTES_MAX
                || (idHeader == null && !hasSchemaId(key, key.position(), key.remaining()))) {
            return new Key(texts, Map.of(), Optional.empty());
        }
        try {
            SchemaId id = FramedBytes.of(key, idHeader).orElseThrow().id();
            DecodedBytes decoded = decoding.decodeIfPossible(RecordPart.KEY, key, headers);
            if (decoded.format().equals(DecodedBytes.BINARY)) {
                return undecoded(texts, id, decoded, entry);
            }
            add(
                    ByteBuffer.wrap(Utils.utf8(DecodedJson.of(decoded, key, KeySearch.DECODED_BYTES_MAX)
                            .text())),
                    texts);
            return new Key(texts, dependency(id), Optional.empty());
        } catch (IOException | SchemaMismatchException | InvalidSchemaException e) {
            return new Key(texts, Map.of(), Optional.of("Cannot read the schema of a key: " + e.getMessage()));
        }
    }

    /** A key whose schema was not read depends on no schema, because each search that it may match reads it again. */
    private Key undecoded(List<ByteBuffer> texts, SchemaId id, DecodedBytes decoded, Record entry)
            throws IOException, InvalidSchemaException {
        Optional<String> problem = Optional.ofNullable(decoding.unreadProblem(entry.key(), decoded));
        Optional<ShortPayloadGuess> guess = ShortPayloadGuess.of(entry.key(), decoded, entry.value(), decoding);
        boolean isUnread = problem.isPresent()
                || guess.filter(ShortPayloadGuess::hasUnreadSchema).isPresent();
        return new Key(texts, isUnread ? Map.of() : dependency(id), problem, guess);
    }

    /** The next id of the registry stands for all unassigned ones, of which a block of integer keys can have thousands. */
    private Map<SchemaId, Long> dependency(SchemaId id) throws IOException, InvalidSchemaException {
        return isUnassigned(id)
                ? Map.of(new SchemaId.Numeric(schemas.highestId().orElseThrow() + 1), UNASSIGNED)
                : Map.of(id, fingerprint(id));
    }

    private boolean isUnassigned(SchemaId id) {
        return id instanceof SchemaId.Numeric(int number) && schemas.isUnassigned(number);
    }

    private static void add(ByteBuffer text, List<ByteBuffer> texts) {
        texts.add(text);
        texts.addAll(KeySearch.contents(text));
    }

    /** Whether this user gets the same schemas for these ids now. A registry can give a deleted id to another schema. */
    public boolean hasSchemas(Map<SchemaId, Long> earlier) {
        try {
            for (Map.Entry<SchemaId, Long> each : earlier.entrySet()) {
                if (fingerprint(each.getKey()) != each.getValue()) {
                    return false;
                }
            }
            return true;
        } catch (IOException | InvalidSchemaException reportedWhenTheKeysAreRead) {
            return false;
        }
    }

    private long fingerprint(SchemaId id) throws IOException, InvalidSchemaException {
        Long known = fingerprints.get(id);
        if (known != null) {
            return known;
        }
        if (isUnassigned(id)) {
            return UNASSIGNED;
        }
        long fingerprint = schemas.find(id)
                .map(schema ->
                        Hashing.sha256().hashUnencodedChars(schema.canonical()).asLong())
                .orElse(NO_SCHEMA);
        if (fingerprints.size() < FINGERPRINTS_MAX) {
            fingerprints.put(id, fingerprint);
        }
        return fingerprint;
    }
}
