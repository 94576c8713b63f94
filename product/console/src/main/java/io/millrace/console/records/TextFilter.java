package io.millrace.console.records;

import io.millrace.formats.DecodedBytes;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.TextSearch;
import io.millrace.formats.registry.RecordPart;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Finds text in keys, values and headers. It decodes only those that are no plain text or have a chosen decoder, so that a search passes millions of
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
                || isIn(RecordPart.VALUE, decoding.value(), entry.value(), entry)
                || isIn(RecordPart.KEY, decoding.key(), entry.key(), entry)
                || matches(entry.headers());
    }

    boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** A sentence about the records of which only the bytes could be searched. */
    Optional<String> warning() {
        return Optional.ofNullable(problem).map(reason -> "The search saw only the bytes of some records: " + reason);
    }

    /** A format without a schema is a guess, so its bytes count too. */
    private boolean isIn(RecordPart part, Decoding chosen, @Nullable ByteBuffer bytes, Record entry) {
        ByteBuffer searched = searched(part, chosen, bytes, entry);
        return wanted.isIn(searched)
                || (chosen == Decoding.AUTO && !Objects.equals(searched, bytes) && wanted.isIn(bytes));
    }

    /** Returns the decoded JSON, or the bytes themselves. */
    private @Nullable ByteBuffer searched(RecordPart part, Decoding chosen, @Nullable ByteBuffer bytes, Record entry) {
        if (bytes == null || chosen == Decoding.TEXT) {
            return bytes;
        }
        List<Header> headers = Arrays.asList(entry.headers());
        if (chosen == Decoding.AUTO && !RecordDecoding.isEncoded(part, bytes, headers)) {
            return bytes;
        }
        DecodedBytes decoded = decoding.preview(part, bytes, headers, 0);
        if (decoded.format().equals(DecodedBytes.BINARY) || decoded.format().equals(DecodedBytes.TEXT)) {
            problem = Optional.ofNullable(RecordDecoding.searchProblem(bytes, decoded))
                    .orElse(problem);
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
