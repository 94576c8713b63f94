package io.millrace.console.records;

import io.millrace.formats.DecodedBytes;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.TextSearch;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RecordPart;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Finds text in keys, values and headers. It decodes only those with a schema id or a chosen decoder, so that a search passes millions of
 * other records. Letters of the Latin alphabet match in both cases.
 */
final class TextFilter {
    private static final int DECODED_CHARACTERS_MAX = 8 << 20;

    private final TextSearch wanted;
    private final RecordDecoding decoding;
    private @Nullable String problem;

    /** @param text empty to match all records */
    TextFilter(String text, RecordDecoding decoding) {
        this.decoding = decoding;
        this.wanted = new TextSearch(text, true);
    }

    boolean matches(Record entry) {
        return isEmpty()
                || wanted.isIn(searched(RecordPart.VALUE, decoding.value(), entry.value(), entry))
                || wanted.isIn(searched(RecordPart.KEY, decoding.key(), entry.key(), entry))
                || matches(entry.headers());
    }

    boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** A sentence about the records of which only the bytes could be searched. */
    Optional<String> warning() {
        return Optional.ofNullable(problem).map(reason -> "The search saw only the bytes of some records: " + reason);
    }

    /** Returns the decoded JSON, or the bytes themselves. */
    private @Nullable ByteBuffer searched(RecordPart part, Decoding chosen, @Nullable ByteBuffer bytes, Record entry) {
        if (bytes == null || chosen == Decoding.TEXT) {
            return bytes;
        }
        List<Header> headers = Arrays.asList(entry.headers());
        if (chosen == Decoding.AUTO && FramedBytes.prefixId(bytes) <= 0 && part.idHeader(headers) == null) {
            return bytes;
        }
        DecodedBytes decoded = decoding.preview(part, bytes, headers, 0);
        if (decoded.problem() != null && decoded.format().equals(DecodedBytes.BINARY)) {
            // Eight bytes without a known schema are most likely an integer.
            problem = decoded.schemaId() == null && bytes.remaining() == Long.BYTES ? problem : decoded.problem();
            return bytes;
        }
        DecodedJson json = DecodedJson.of(decoded, bytes, DECODED_CHARACTERS_MAX);
        problem = json.cut() ? "Their JSON is longer than " + DECODED_CHARACTERS_MAX + " characters" : problem;
        return json.cut() ? bytes : ByteBuffer.wrap(json.text().getBytes(StandardCharsets.UTF_8));
    }

    private boolean matches(Header[] headers) {
        for (Header header : headers) {
            if (wanted.isIn(ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8)))
                    || (header.value() != null && wanted.isIn(ByteBuffer.wrap(header.value())))) {
                return true;
            }
        }
        return false;
    }
}
