package io.millrace.formats;

import io.millrace.formats.registry.RecordPart;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Finds text in keys, values and headers. It decodes only those that are no plain text or have a chosen decoder, so that a search passes millions of
 * other records. It matches as {@link TextSearch#typed} does, and also finds a number or UUID that is a whole binary key, value or header. For one thread.
 */
public final class TextFilter {
    private static final int DECODED_CHARACTERS_MAX = 8 << 20;

    private final TextSearch wanted;
    private final KeySearch asKey;
    private final RecordDecoding decoding;
    private @Nullable String problem;
    private @Nullable String lastProblem;

    /** @param text blank to match all records */
    public TextFilter(String text, RecordDecoding decoding) {
        this.decoding = decoding;
        this.wanted = TextSearch.typed(text);
        this.asKey = KeySearch.typed(text);
    }

    public boolean matches(Record entry) {
        return matches(entry, _ -> {});
    }

    /** @param problems gets the reason if the record does not match, and only its bytes could be searched */
    public boolean matches(Record entry, Consumer<String> problems) {
        problem = null;
        boolean matches = isEmpty()
                || (entry.hasKey() && asKey.forms().contains(entry.key()))
                || (entry.hasValue() && asKey.forms().contains(entry.value()))
                || isIn(RecordPart.VALUE, decoding.value(), entry.value(), entry)
                || isIn(RecordPart.KEY, decoding.key(), entry.key(), entry)
                || matches(entry.headers());
        if (problem != null) {
            lastProblem = problem;
            if (!matches) {
                problems.accept(problem);
            }
        }
        return matches;
    }

    public boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** A sentence about the records of which only the bytes could be searched. */
    public Optional<String> warning() {
        return Optional.ofNullable(lastProblem)
                .map(reason -> "The search saw only the bytes of some records: " + reason);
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
            problem = Optional.ofNullable(
                            part.idHeader(headers) == null ? decoding.unreadProblem(bytes, decoded) : decoded.problem())
                    .or(() -> ShortPayloadGuess.of(bytes, decoded, entry.value(), decoding)
                            .filter(guess -> guess.mayMatch(asKey))
                            .map(ShortPayloadGuess::problem))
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
                    || (header.value() != null && isInHeader(ByteBuffer.wrap(header.value())))) {
                return true;
            }
        }
        return false;
    }

    private boolean isInHeader(ByteBuffer value) {
        return wanted.isIn(value) || asKey.forms().contains(value);
    }
}
