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
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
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
    private static final int FINGERPRINTS_MAX = 1_000;

    private final SchemaCache schemas;
    private final RecordDecoding decoding;
    private final Map<SchemaId, Long> fingerprints = new HashMap<>();

    /**
     * @param texts the bytes of the key, and what they decode to
     * @param schema the id and the fingerprint of the schema on which the texts depend
     * @param problem why the texts lack the decoded key
     * @param guess what the key may decode to, if it is taken for an integer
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
        return length == 0 || !(KeySearch.mayHaveContent(bytes.get(at)) || hasSchemaId(bytes, at, length));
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
            Map<SchemaId, Long> schema = Map.of(id, fingerprint(id));
            DecodedBytes decoded = decoding.decodeIfPossible(RecordPart.KEY, key, headers);
            if (decoded.format().equals(DecodedBytes.BINARY)) {
                return new Key(
                        texts,
                        schema,
                        Optional.ofNullable(RecordDecoding.searchProblem(key, decoded)),
                        ShortPayloadGuess.of(key, decoded));
            }
            add(
                    ByteBuffer.wrap(Utils.utf8(DecodedJson.of(decoded, key, KeySearch.DECODED_BYTES_MAX)
                            .text())),
                    texts);
            return new Key(texts, schema, Optional.empty());
        } catch (IOException | SchemaMismatchException | InvalidSchemaException e) {
            return new Key(texts, Map.of(), Optional.of("Cannot read the schema of a key: " + e.getMessage()));
        }
    }

    private static void add(ByteBuffer text, List<ByteBuffer> texts) {
        texts.add(text);
        Optional.ofNullable(KeySearch.content(text)).ifPresent(texts::add);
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
        long fingerprint = readable(id)
                .map(schema ->
                        Hashing.sha256().hashUnencodedChars(schema.canonical()).asLong())
                .orElse(NO_SCHEMA);
        if (fingerprints.size() < FINGERPRINTS_MAX) {
            fingerprints.put(id, fingerprint);
        }
        return fingerprint;
    }

    /** An integer can begin like the id of another team's schema. The decoding reports a refusal if the key is no integer. */
    private Optional<ParsedSchema> readable(SchemaId id) throws IOException, InvalidSchemaException {
        try {
            return schemas.find(id);
        } catch (RegistryErrorException e) {
            if (e.status() != 403) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
