package io.millrace.formats;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.schema.NamedBranch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The variables of a filter for one record, as values of CEL. A key or value is decoded when the filter first reads it. */
final class FilterVariables {
    private final RecordFields fields;
    private final RecordDecoding decoding;
    private final NamedFields ofKey;
    private final NamedFields ofValue;
    private final Map<String, Object> variables = new HashMap<>();
    private @Nullable RuntimeException registryFailure;
    private @Nullable String decodingProblem;

    FilterVariables(RecordFields fields, RecordDecoding decoding, NamedFields ofKey, NamedFields ofValue) {
        this.fields = fields;
        this.decoding = decoding;
        this.ofKey = ofKey;
        this.ofValue = ofValue;
    }

    Optional<Object> find(String name) {
        return Optional.ofNullable(variables.computeIfAbsent(name, this::variable));
    }

    /** The failure is thrown after the evaluation, because CEL would turn it into a record that does not match. */
    void requireRegistryResponded() {
        if (registryFailure != null) {
            throw registryFailure;
        }
    }

    /** Tells the named fields what the filter has decoded. */
    void noteFields() {
        if (decodingProblem == null) {
            Optional.ofNullable(variables.get("key")).ifPresent(ofKey::see);
            Optional.ofNullable(variables.get("value")).ifPresent(ofValue::see);
        }
    }

    /** The reason why the filter has seen bytes instead of a decoded key or value, or null. */
    @Nullable
    String decodingProblem() {
        return decodingProblem;
    }

    private @Nullable Object variable(String name) {
        return switch (name) {
            case "key" -> decoded(RecordPart.KEY, fields.key(), ofKey);
            case "value" -> decoded(RecordPart.VALUE, fields.value(), ofValue);
            case "keyText" -> text(fields.key());
            case "valueText" -> text(fields.value());
            case "headers" -> headers();
            case "time" -> Instant.ofEpochMilli(fields.timestampMs());
            case "now" -> Instant.now();
            case "partition" -> Long.valueOf(fields.partition());
            case "offset" -> Long.valueOf(fields.offset());
            default -> null;
        };
    }

    private Map<String, Object> headers() {
        Map<String, Object> headers = new HashMap<>();
        for (Header header : fields.headers()) {
            headers.put(header.key(), header.value() == null ? NullValue.NULL_VALUE : Utils.utf8(header.value()));
        }
        return headers;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "" : Utils.utf8(Utils.toArray(bytes.duplicate()));
    }

    private Object decoded(RecordPart part, @Nullable ByteBuffer bytes, NamedFields named) {
        if (bytes == null) {
            return NullValue.NULL_VALUE;
        }
        if (!named.isWhole() && mayBePlainJsonObject(part, bytes)) {
            Optional<Object> object = JsonContent.readFields(Utils.toArray(bytes.duplicate()), named);
            if (object.isPresent()) {
                return celValue(object.get());
            }
        }
        try {
            DecodedBytes decoded = decoding.decodeIfPossible(part, bytes, fields.headers());
            if (decoded.problem() == null) {
                return celValue(
                        decoded.format().startsWith(DecodedBytes.JSON) ? exactJson(bytes, decoded) : decoded.content());
            }
            decodingProblem = decoded.problem();
            return celValue(numberedFields(bytes).orElse(decoded.content()));
        } catch (IOException e) {
            registryFailure = new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            registryFailure = e;
        }
        return NullValue.NULL_VALUE;
    }

    /** The decoded content of JSON has its fractions as doubles. */
    private static @Nullable Object exactJson(ByteBuffer bytes, DecodedBytes decoded) {
        return JsonContent.readExact(Utils.toArray(decoded.jsonText(bytes))).orElse(decoded.content());
    }

    /** Whether {@link RecordDecoding} would try JSON first, and without a schema. */
    private boolean mayBePlainJsonObject(RecordPart part, ByteBuffer bytes) {
        Decoding chosen = part == RecordPart.KEY ? decoding.key() : decoding.value();
        return bytes.hasRemaining()
                && bytes.get(bytes.position()) == '{'
                && bytes.remaining() <= DecodedBytes.STRUCTURED_BYTES_MAX
                && (chosen == Decoding.JSON || (chosen == Decoding.AUTO && part.idHeader(fields.headers()) == null));
    }

    /**
     * The fields of the first Protobuf message after a schema id. Avro can look the same, so they are not shown; but a filter that names a
     * field by its number expects Protobuf.
     */
    private static Optional<Object> numberedFields(ByteBuffer bytes) {
        int start = FramedBytes.PREFIX_BYTES + 1;
        int length = bytes.remaining() - start;
        boolean isFirstMessage = length > 0
                && length <= DecodedBytes.STRUCTURED_BYTES_MAX
                && RecordDecoding.hasLikelyPrefix(bytes)
                && bytes.get(bytes.position() + FramedBytes.PREFIX_BYTES) == 0;
        return isFirstMessage
                ? ProtobufContent.read(Utils.toArray(bytes.slice(bytes.position() + start, length)))
                : Optional.empty();
    }

    private static Object celValue(@Nullable Object content) {
        return switch (content) {
            case null -> NullValue.NULL_VALUE;
            case String text -> text;
            case NamedBranch branch -> celValue(branch.isRecord() ? branch.asObject() : branch.value());
            case byte[] bytes -> CelByteString.of(bytes);
            case Integer small -> small.longValue();
            case Float single -> Double.valueOf(single.toString()); // so that the float 0.1 equals the literal 0.1
            case BigInteger large when large.bitLength() < Long.SIZE -> large.longValue();
            case BigInteger large -> FilterNumbers.of(new BigDecimal(large));
            case BigDecimal decimal -> FilterNumbers.of(decimal);
            case List<?> list -> list.stream().map(FilterVariables::celValue).toList();
            case Map<?, ?> map -> {
                Map<Object, Object> converted = new LinkedHashMap<>();
                map.forEach((name, value) -> converted.put(name, celValue(value)));
                yield converted;
            }
            default -> content;
        };
    }
}
