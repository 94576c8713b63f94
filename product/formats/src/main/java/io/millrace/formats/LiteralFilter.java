package io.millrace.formats;

import com.google.common.collect.Iterables;
import io.millrace.formats.registry.RecordPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Selects records by their key, their headers and a text in their value. All given conditions have to match. A key or value
 * in a binary format also matches by its decoded text. For one thread at a time. */
public final class LiteralFilter {

    /** The start of a part that was to be decoded, and has stayed bytes. */
    private static final byte[] BASE64 = Utils.utf8("base64:");

    private final @Nullable KeySearch key;
    private final List<Header> headers;
    private final @Nullable TextSearch search;
    private final Supplier<RecordDecoding> decoding;
    private long undecodedRecords;
    private @Nullable String lastProblem;

    /** @throws IllegalArgumentException if a header is not written as NAME=VALUE */
    public LiteralFilter(
            @Nullable String key, List<String> headers, @Nullable String contained, Supplier<RecordDecoding> decoding) {
        this.decoding = decoding;
        this.key = key == null ? null : KeySearch.exact(key);
        this.headers = headers.stream().map(LiteralFilter::header).toList();
        this.search = contained == null ? null : TextSearch.exact(contained);
    }

    /** @throws IllegalArgumentException unless the text is NAME=VALUE */
    public static Header header(String text) {
        int equalsSign = text.indexOf('=');
        if (equalsSign < 1) {
            throw new IllegalArgumentException("header requires NAME=VALUE, not '" + text + "'.");
        }
        return new RecordHeader(text.substring(0, equalsSign), Utils.utf8(text.substring(equalsSign + 1)));
    }

    /**
     * @param content returns the key or value as it is shown, and is called only if a condition needs it
     * @throws UncheckedIOException if a schema cannot be fetched
     */
    public boolean matches(RecordFields fields, Function<RecordPart, byte @Nullable []> content) {
        TextSearch text = search;
        KeySearch wanted = key;
        return headers.stream().allMatch(header -> Iterables.contains(fields.headers(), header))
                && (wanted == null
                        || matches(
                                RecordPart.KEY,
                                fields,
                                content,
                                bytes -> isKey(wanted, ByteBuffer.wrap(bytes), fields)))
                && (text == null
                        || matches(RecordPart.VALUE, fields, content, bytes -> text.isIn(ByteBuffer.wrap(bytes))));
    }

    private static boolean isKey(KeySearch wanted, ByteBuffer shown, RecordFields fields) {
        return shown.equals(fields.part(RecordPart.KEY)) ? wanted.matches(shown) : wanted.matchesDecoded(shown);
    }

    private boolean matches(
            RecordPart part,
            RecordFields fields,
            Function<RecordPart, byte @Nullable []> content,
            Predicate<byte[]> condition) {
        byte[] shown = content.apply(part);
        ByteBuffer bytes = fields.part(part);
        if (shown == null || bytes == null) {
            return false;
        }
        if (condition.test(shown)) {
            return true;
        }
        boolean isShownDecoded = !bytes.equals(ByteBuffer.wrap(shown));
        if (!RecordDecoding.isEncoded(part, bytes, fields.headers()) || (isShownDecoded && !isBase64(shown))) {
            return false;
        }
        try {
            DecodedBytes decoded = decoding.get().decodeIfPossible(part, bytes, fields.headers());
            String problem = RecordDecoding.searchProblem(bytes, decoded);
            if (problem != null) {
                undecodedRecords++;
                lastProblem = problem;
            }
            return !decoded.format().equals(DecodedBytes.BINARY)
                    && condition.test(Objects.requireNonNull(RecordText.of(bytes, decoded)));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static boolean isBase64(byte[] shown) {
        return Arrays.equals(shown, 0, Math.min(shown.length, BASE64.length), BASE64, 0, BASE64.length);
    }

    /** A sentence about the records that did not match and could not be decoded. */
    public Optional<String> undecodedWarning() {
        return RecordFilter.undecodedWarning(undecodedRecords, lastProblem);
    }
}
