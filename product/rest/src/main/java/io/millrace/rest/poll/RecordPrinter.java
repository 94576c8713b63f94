package io.millrace.rest.poll;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Suppliers;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordText;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.http.ChargedBytes;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.OverBudgetException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decodes records as the parameters of a request say, and writes their JSON. It never contains a line break. May block for a schema. */
public final class RecordPrinter implements BatchMemory.RecordUse {
    public static final Set<String> PARAMETERS = Set.of("decode", "keyDecoder", "valueDecoder");

    private static final JsonMapper JSON = new JsonMapper(new BoundedJsonFactory());

    /** Copies of a record while it is filtered, decoded and written. */
    private static final int COPIES = 10;

    /** Decoded JSON repeats field names, so it can be many times as long as its record. */
    private static final int DECODED_BYTES_MAX = 8 << 20;

    private final String topic;
    private final Charge memory;
    private final Supplier<RecordDecoding> decoding;
    private final boolean decodesKey;
    private final boolean decodesValue;
    private final boolean embedsJson;
    private final boolean buildsTrees;

    public RecordPrinter(String topic, RestCall call) {
        QueryParameters query = call.query();
        String decode = query.text("decode").orElse("json");
        if (!List.of("true", "false", "json").contains(decode)) {
            throw QueryParameters.invalid("decode", decode, "true, false or json");
        }
        Optional<Decoding> key = query.text("keyDecoder").map(RecordPrinter::decoder);
        Optional<Decoding> value = query.text("valueDecoder").map(RecordPrinter::decoder);
        this.topic = topic;
        this.memory = call.http().memory();
        this.decodesKey = decode.equals("true") || key.isPresent();
        this.decodesValue = decode.equals("true") || value.isPresent();
        this.embedsJson = decode.equals("json") && !decodesValue;
        this.buildsTrees = decodesKey
                || decodesValue
                || Stream.of("where", "contains", "key")
                        .anyMatch(name -> !query.allBytes(name).isEmpty());
        this.decoding = Suppliers.memoize(() -> new RecordDecoding(
                new SchemaCache(call.registry()), key.orElse(Decoding.AUTO), value.orElse(Decoding.AUTO)));
    }

    private static Decoding decoder(String name) {
        try {
            return Decoding.named(name);
        } catch (IllegalArgumentException e) {
            throw new RestException(400, e.getMessage());
        }
    }

    public RecordDecoding decoding() {
        return decoding.get();
    }

    /** A key or value as filters compare it. */
    public byte @Nullable [] text(RecordPart part, RecordFields fields) {
        return RecordText.of(fields.part(part), decode(part, fields));
    }

    /**
     * Returns one JSON object, which is charged to the request. A part that cannot be decoded is base64, with the reason.
     *
     * @param extra further fields
     * @throws UncheckedIOException if the registry does not answer, or refuses a schema; or if the user's share of memory has no room
     */
    public ChargedBytes json(RecordFields fields, Map<String, ?> extra) {
        return json(topic, fields, extra);
    }

    /** The same for a record of any topic. */
    public ChargedBytes json(String ofTopic, RecordFields fields, Map<String, ?> extra) {
        DecodedBytes key = decode(RecordPart.KEY, fields);
        DecodedBytes value = embedsJson ? asJson(fields.value()) : decode(RecordPart.VALUE, fields);
        try {
            return write(ofTopic, fields, key, value, extra);
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof OverBudgetException) {
                throw e;
            }
            var bytes = new DecodedBytes(
                    DecodedBytes.BINARY,
                    null,
                    null,
                    "The decoded record cannot be written: "
                            + Objects.requireNonNull(e.getCause()).getMessage());
            return write(ofTopic, fields, key == null ? null : bytes, value == null ? null : bytes, extra);
        }
    }

    private ChargedBytes write(
            String ofTopic,
            RecordFields fields,
            @Nullable DecodedBytes key,
            @Nullable DecodedBytes value,
            Map<String, ?> extra) {
        var out = new ChargedBytes(memory);
        try (JsonGenerator json =
                JSON.createGenerator(hasSchema(key) || hasSchema(value) ? new LimitedOutput(out) : out)) {
            json.writeStartObject();
            RecordText.writeFields(json, ofTopic, fields, key, value);
            for (Map.Entry<String, ?> field : extra.entrySet()) {
                json.writePOJOField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        } catch (IOException e) {
            out.discard();
            throw new UncheckedIOException(e);
        }
        return out;
    }

    private static boolean hasSchema(@Nullable DecodedBytes part) {
        return part != null && part.schemaId() != null;
    }

    private static @Nullable DecodedBytes asJson(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : DecodedBytes.objectOrArray(bytes).orElse(null);
    }

    private @Nullable DecodedBytes decode(RecordPart part, RecordFields fields) {
        ByteBuffer bytes = fields.part(part);
        try {
            return bytes != null && (part == RecordPart.KEY ? decodesKey : decodesValue)
                    ? decoding().decodeIfPossible(part, bytes, fields.headers())
                    : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a failure of {@link #json} for another attempt. Throws if the user may not read the schema, or the record can never fit. */
    public static IOException retriable(UncheckedIOException failure) {
        IOException cause = Objects.requireNonNull(failure.getCause());
        if (cause.getCause() instanceof RegistryErrorException refusal && refusal.status() == 403) {
            throw new RestException(403, cause.getMessage());
        }
        if (cause instanceof OverBudgetException refusal && refusal.isPermanent()) {
            throw RestException.of(refusal);
        }
        return cause;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return Math.max(
                COPIES * (recordBytes + headerBytes), buildsTrees ? decoding().treeBytes(recordBytes) : 0);
    }

    private static final class LimitedOutput extends OutputStream {
        private final ChargedBytes out;

        LimitedOutput(ChargedBytes out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            if (out.size() + length > DECODED_BYTES_MAX) {
                throw new IOException("its JSON has more than " + DECODED_BYTES_MAX + " bytes");
            }
            out.write(bytes, start, length);
        }
    }
}
