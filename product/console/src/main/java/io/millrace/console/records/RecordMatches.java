package io.millrace.console.records;

import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import org.apache.kafka.common.record.internal.Record;

/** Collects the records that match the text and the CEL filter of one request. */
final class RecordMatches implements RecordScan.Visitor {
    private static final int PREVIEW_BYTES = 2_000;
    private static final int FULL_BYTES = 4 << 20;
    private static final long RESPONSE_BYTES_MAX = 4 << 20;
    /** The JSON objects of one header, however short it is. */
    private static final int HEADER_OBJECT_BYTES = 512;
    /** Copies of the bytes that are shown: decoded, as text or hex, and in the response. */
    private static final int SHOWN_COPIES = 10;
    /** Copies of a record that a filter makes to decode it. */
    private static final int FILTERED_COPIES = 5;

    private record Found(long timestamp, long offset, JsonObject json) {}

    private final TextFilter text;
    private final Optional<RecordFilter> filter;
    private final int bytesShown;
    private final int limit;
    private final boolean newest;
    private final PriorityQueue<Found> found =
            new PriorityQueue<>(Comparator.comparingLong(Found::timestamp).thenComparingLong(Found::offset));
    private long bytes;

    /**
     * @param newest whether to read on at the limit, and keep the newest records
     * @throws IllegalArgumentException if the filter is invalid
     */
    RecordMatches(ConsoleRequest request, int limit, boolean newest) {
        this.text = new TextFilter(request.find("text").orElse(""));
        this.filter = request.find("filter").map(RecordFilter::compile);
        this.bytesShown = request.flag("full") ? FULL_BYTES : PREVIEW_BYTES;
        this.limit = limit;
        this.newest = newest;
    }

    @Override
    public boolean visit(int partition, Record entry) {
        boolean tooOld =
                found.size() == limit && entry.timestamp() < found.element().timestamp();
        if (!tooOld && text.matches(entry) && (filter.isEmpty() || filter.get().matches(fields(partition, entry)))) {
            found.add(new Found(entry.timestamp(), entry.offset(), RecordView.json(partition, entry, bytesShown)));
            bytes += entry.sizeInBytes() + (long) HEADER_OBJECT_BYTES * entry.headers().length;
            if (found.size() > limit) {
                found.remove();
            }
        }
        return bytes < RESPONSE_BYTES_MAX && (newest || found.size() < limit);
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return SHOWN_COPIES * (Math.min(recordBytes, FULL_BYTES) + headerBytes)
                + (filter.isPresent() ? FILTERED_COPIES * recordBytes : 0);
    }

    private static RecordFields fields(int partition, Record entry) {
        return new RecordFields(
                partition,
                entry.offset(),
                entry.timestamp(),
                entry.key(),
                entry.value(),
                Arrays.asList(entry.headers()));
    }

    JsonObject json() {
        return new JsonObject()
                .put(
                        "records",
                        found.stream()
                                .sorted(found.comparator())
                                .map(Found::json)
                                .toList())
                .put("filterError", filter.flatMap(RecordFilter::lastError).orElse(null));
    }
}
