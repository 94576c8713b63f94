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
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes records as the parameters of a request say, and writes their JSON. It never contains a line break. May block for a schema. */
public final class RecordPrinter implements BatchMemory.RecordUse {
    public static final Set<String> PARAMETERS = Set.of("decode", "keyDecoder", "valueDecoder");

    private static final JsonMapper JSON = new JsonMapper();

    /** Copies of a record while it is filtered, decoded and written. */
    private static final int COPIES = 10;

    /** Decoded JSON repeats field names, so it can be many times as long as its record. */
    private static final int DECODED_BYTES_MAX = 8 << 20;

    private final String topic;
    private final Supplier<RecordDecoding> decoding;
    private final boolean decodesKey;
    private final boolean decodesValue;
    private final boolean embedsJson;

    public RecordPrinter(String topic, QueryParameters query, Supplier<RegistryClient> registry) {
        String decode = query.text("decode").orElse("json");
        if (!List.of("true", "false", "json").contains(decode)) {
            throw QueryParameters.invalid("decode", decode, "true, false or json");
        }
        Optional<Decoding> key = query.text("keyDecoder").map(RecordPrinter::decoder);
        Optional<Decoding> value = query.text("valueDecoder").map(RecordPrinter::decoder);
        this.topic = topic;
        this.decodesKey = decode.equals("true") || key.isPresent();
        this.decodesValue = decode.equals("true") || value.isPresent();
        this.embedsJson = decode.equals("json") && !decodesValue;
        this.decoding = Suppliers.memoize(() -> new RecordDecoding(
                new SchemaCache(registry.get()), key.orElse(Decoding.AUTO), value.orElse(Decoding.AUTO)));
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
     * Returns one JSON object. A part that cannot be decoded is base64, with the reason.
     *
     * @param extra further fields
     * @throws UncheckedIOException if the registry does not answer, or refuses a schema
     */
    public byte[] json(RecordFields fields, Map<String, ?> extra) {
        DecodedBytes key = decode(RecordPart.KEY, fields);
        DecodedBytes value = embedsJson ? asJson(fields.value()) : decode(RecordPart.VALUE, fields);
        try {
            return write(fields, key, value, extra);
        } catch (UncheckedIOException e) {
            var bytes = new DecodedBytes(
                    DecodedBytes.BINARY,
                    null,
                    null,
                    "The decoded record cannot be written: "
                            + Objects.requireNonNull(e.getCause()).getMessage());
            return write(fields, key == null ? null : bytes, value == null ? null : bytes, extra);
        }
    }

    private byte[] write(
            RecordFields fields, @Nullable DecodedBytes key, @Nullable DecodedBytes value, Map<String, ?> extra) {
        var out = new LimitedOutput(hasSchema(key) || hasSchema(value) ? DECODED_BYTES_MAX : Integer.MAX_VALUE);
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            RecordText.writeFields(json, topic, fields, key, value);
            for (Map.Entry<String, ?> field : extra.entrySet()) {
                json.writePOJOField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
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

    /** Returns the failure of a schema's fetch for another attempt, or throws if the user may not read that schema. */
    public static IOException retriable(UncheckedIOException failure) {
        IOException cause = Objects.requireNonNull(failure.getCause());
        if (cause.getCause() instanceof RegistryErrorException refusal && refusal.status() == 403) {
            throw new RestException(403, cause.getMessage());
        }
        return cause;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return COPIES * (recordBytes + headerBytes);
    }

    private static final class LimitedOutput extends ByteArrayOutputStream {
        private final int bytesMax;

        LimitedOutput(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Override
        public synchronized void write(byte[] bytes, int start, int length) {
            if (length > bytesMax - count) {
                throw new UncheckedIOException(new IOException("its JSON has more than " + bytesMax + " bytes"));
            }
            super.write(bytes, start, length);
        }
    }
}
