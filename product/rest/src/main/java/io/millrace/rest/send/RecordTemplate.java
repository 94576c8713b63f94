package io.millrace.rest.send;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Bytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.schema.InputNotation;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.produce.JsonSlice;
import io.millrace.rest.produce.OutgoingRecord;
import io.millrace.rest.produce.RecordTimestamps;
import io.millrace.rest.produce.SchemaEncoders;
import io.millrace.rest.produce.Upload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Applies the query of a request to each of its records: key, partition, headers and schemas. For one thread at a time. */
final class RecordTemplate {
    private static final int HEADERS_MAX = 100;

    final int partition;
    final long timestampMs;

    private final RestCall call;
    private final SchemaEncoders schemas;
    private final byte @Nullable [] key;
    private final @Nullable String keyField;
    private final Header[] headers;
    private final @Nullable Encoding keys;
    private final @Nullable Encoding values;

    /** All records of a request get the same version of a schema. */
    private record Encoding(Supplier<SchemaEncoder> encoder, InputNotation notation) {
        byte[] encode(Upload upload, ByteBuffer json) {
            return SchemaEncoders.encode(upload, encoder.get(), json, notation);
        }
    }

    RecordTemplate(RestCall call, SchemaEncoders schemas) {
        QueryParameters query = call.query();
        this.call = call;
        this.schemas = schemas;
        this.partition = query.number("partition", 0, Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(OutgoingRecord.ANY_PARTITION);
        this.timestampMs = query.time("timestamp").map(RecordTimestamps::parse).orElseGet(System::currentTimeMillis);
        this.key = query.bytes("key").orElse(null);
        this.keyField = query.text("keyField").orElse(null);
        this.headers = headers(call);
        int version = query.number("version", 1, Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(RegistryClient.LATEST);
        String message = query.text("message").orElse(null);
        this.keys = query.text("keySchema")
                .map(subject -> encoding(subject, RegistryClient.LATEST, null))
                .orElse(null);
        this.values = query.text("schema")
                .map(subject -> encoding(subject, version, message))
                .orElse(null);
        if (key != null && keyField != null) {
            throw new RestException(400, "Give either key or keyField, not both");
        }
        if (values == null && (message != null || version != RegistryClient.LATEST)) {
            throw new RestException(400, "The query parameters version and message need schema");
        }
    }

    private Encoding encoding(String subject, int version, @Nullable String message) {
        var choice = new SchemaEncoders.Choice(subject, version, SchemaEncoders.NO_ID, null, message);
        return new Encoding(Suppliers.memoize(() -> schemas.find(call, choice)), new InputNotation());
    }

    private static Header[] headers(RestCall call) {
        List<Header> headers = new ArrayList<>();
        for (byte[] pair : call.query().allBytes("header")) {
            int split = Bytes.indexOf(pair, (byte) '=');
            if (split < 1) {
                throw QueryParameters.invalid("header", Utils.utf8(pair), "NAME=VALUE");
            }
            headers.add(new RecordHeader(
                    QueryParameters.utf8("header", Arrays.copyOf(pair, split)),
                    Arrays.copyOfRange(pair, split + 1, pair.length)));
        }
        for (String name : new LinkedHashSet<>(call.query().all("copyHeader"))) {
            if (name.equalsIgnoreCase("Authorization") || headers.size() >= HEADERS_MAX) {
                throw new RestException(
                        400, "copyHeader does not store the login, nor more than " + HEADERS_MAX + " headers");
            }
            for (Map.Entry<String, String> header : call.http().headers()) {
                if (header.getKey().equalsIgnoreCase(name)) {
                    headers.add(new RecordHeader(name, header.getValue().getBytes(StandardCharsets.ISO_8859_1)));
                }
            }
        }
        return headers.toArray(Header[]::new);
    }

    boolean usesRegistry() {
        return keys != null || values != null;
    }

    boolean encodesValues() {
        return values != null;
    }

    boolean parsesValues() {
        return keyField != null;
    }

    /** The bytes of a key or value in JSON. A schema needs the quotes of a string. */
    byte @Nullable [] bytes(RecordPart part, @Nullable JsonSlice json) throws IOException {
        if (json == null) {
            return null;
        }
        if (part == RecordPart.KEY) {
            return keys == null ? json.keyContent() : json.compact();
        }
        return values == null ? json.content() : json.compact();
    }

    void add(Upload upload, byte @Nullable [] ownKey, @Nullable ByteBuffer value, List<Header> ownHeaders)
            throws IOException {
        add(upload, ownKey, value, ownHeaders, partition, timestampMs);
    }

    /** @param ownKey null for that of the query */
    void add(
            Upload upload,
            byte @Nullable [] ownKey,
            @Nullable ByteBuffer value,
            List<Header> ownHeaders,
            int ownPartition,
            long ownTimestampMs)
            throws IOException {
        byte[] chosen = ownKey == null ? keyOf(value) : ownKey;
        upload.add(new OutgoingRecord(
                ownPartition,
                ownTimestampMs,
                keys == null || chosen == null ? chosen : keys.encode(upload, ByteBuffer.wrap(chosen)),
                values == null || value == null ? value : ByteBuffer.wrap(values.encode(upload, value)),
                ownHeaders.isEmpty()
                        ? headers
                        : Stream.concat(Arrays.stream(headers), ownHeaders.stream())
                                .toArray(Header[]::new)));
    }

    private byte @Nullable [] keyOf(@Nullable ByteBuffer value) throws IOException {
        if (keyField == null) {
            return key;
        }
        JsonSlice field = value == null
                ? null
                : JsonSlice.of("value", value).select(List.of(keyField)).get(keyField);
        if (field == null) {
            throw new RestException(422, "The value lacks the field '" + keyField + "', which keyField names");
        }
        return bytes(RecordPart.KEY, field);
    }
}
