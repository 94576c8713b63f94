package io.millrace.console.records;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import io.millrace.formats.TextFilter;
import io.millrace.formats.TimeRange;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.protocol.records.BatchMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;

/** Applies the times, the text and the CEL filter of one request to records, and turns the matches into JSON. */
final class RecordQuery implements BatchMemory.RecordUse {
    static final long RESPONSE_BYTES_MAX = 4 << 20;
    static final Comparator<Match> OLDEST_FIRST =
            Comparator.comparingLong(Match::timestamp).thenComparingLong(Match::offset);

    private static final int PREVIEW_BYTES = 2_000;
    private static final int FULL_BYTES = 4 << 20;
    /** The JSON objects of one header, however short it is. */
    static final int HEADER_OBJECT_BYTES = 512;
    /** Copies of the bytes that are shown: decoded, as text or hex, and in the response. */
    private static final int SHOWN_COPIES = 10;
    /** Copies of a record that a filter or a search makes to decode it. */
    private static final int FILTERED_COPIES = 5;
    /** Copies of the shown bytes in a match: hex, and decoded. */
    private static final int KEPT_COPIES = 3;

    /** @param bytes its share of {@link #RESPONSE_BYTES_MAX} */
    record Match(long timestamp, long offset, long bytes, JsonObject json) {}

    private final TimeRange times;
    private final TextFilter text;
    private final Optional<RecordFilter> filter;
    private final RecordView records;
    private final FieldColumns columns;
    private final ConsoleView view;
    private long shownBytes;
    private long largestShownBytes;
    private long chargedBytes;

    /**
     * Schemas are kept only for this request, so each one applies the present ACLs.
     *
     * @throws IllegalArgumentException if the filter, a column or a decoder is invalid
     */
    RecordQuery(ConsoleView view, ConsoleRequest request) throws ConsoleException {
        RecordDecoding decoding = new RecordDecoding(
                new SchemaCache(view.registry()),
                request.find("keyDecoder").map(Decoding::named).orElse(Decoding.AUTO),
                request.find("valueDecoder").map(Decoding::named).orElse(Decoding.AUTO));
        this.view = view;
        boolean startsAtTime = request.find("from").filter("time"::equals).isPresent();
        this.times = new TimeRange(
                TimeRange.since(startsAtTime ? request.number("value", 0) : 0).fromMs(),
                request.number("until", TimeRange.ALL.toMs()));
        this.text = new TextFilter(request.find("text").orElse(""), decoding);
        this.filter = request.find("filter").map(expression -> RecordFilter.compile(expression, decoding));
        this.records = new RecordView(decoding, request.flag("full") ? FULL_BYTES : PREVIEW_BYTES);
        this.columns = new FieldColumns(request.find("columns").orElse(""), request.flag("fields"), decoding);
    }

    /** @throws java.io.UncheckedIOException if the filter needs a schema that cannot be read, or if the user's share of memory has no room */
    Optional<Match> match(int partition, Record entry) {
        if (!times.contains(entry.timestamp())
                || !text.matches(entry)
                || (filter.isPresent() && !filter.get().matches(RecordFields.of(partition, entry)))) {
            return Optional.empty();
        }
        long headerBytes = (long) HEADER_OBJECT_BYTES * entry.headers().length;
        long bytes = entry.sizeInBytes() + headerBytes;
        charge(Math.min(entry.sizeInBytes(), (2L + entry.headers().length) * records.bytesMax()) + headerBytes);
        JsonObject json = records.json(partition, entry);
        List<String> cells = columns.cells(entry);
        if (!cells.isEmpty()) {
            json.put("cells", cells);
            bytes += cells.stream().mapToInt(String::length).sum();
        }
        return Optional.of(new Match(entry.timestamp(), entry.offset(), bytes, json));
    }

    /** A search drops matches again. It keeps at most a response and a window, and each can exceed its limit by one match. */
    private void charge(long matchBytes) {
        shownBytes += matchBytes;
        largestShownBytes = Math.max(largestShownBytes, matchBytes);
        long keptBytes = KEPT_COPIES * Math.min(shownBytes, 2 * RESPONSE_BYTES_MAX + largestShownBytes);
        try {
            view.useMemory(keptBytes - chargedBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        chargedBytes = keptBytes;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return Math.max(
                records.decoding().treeBytes(Math.min(recordBytes, FULL_BYTES)),
                SHOWN_COPIES * (Math.min(recordBytes, FULL_BYTES) + headerBytes)
                        + (filter.isPresent() ? FILTERED_COPIES * recordBytes : 0)
                        + (text.isEmpty() && !columns.readsRecords()
                                ? 0
                                : FILTERED_COPIES * Math.min(recordBytes, FULL_BYTES)));
    }

    JsonObject json(Collection<Match> matches) {
        return new JsonObject()
                .put(
                        "records",
                        matches.stream().sorted(OLDEST_FIRST).map(Match::json).toList())
                .put("columns", columns.chosen())
                .put("fields", columns.suggestions())
                .put("filterError", filter.flatMap(RecordFilter::lastError).orElse(null))
                .put(
                        "warning",
                        filter.flatMap(RecordFilter::undecodedWarning)
                                .or(text::warning)
                                .orElse(null));
    }
}
