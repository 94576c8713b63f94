package io.millrace.find.scan;

import io.millrace.api.find.FindQuery;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;

/** Has a leader read some of its partitions for a moment. The broker that runs a search calls it in the name of the user. */
public final class ScanCall {
    public static final OperationType<Request, Reply> TYPE =
            OperationType.json("FindInLogs", Request.class, Reply.class);

    public static final int SPANS_MAX = 1_000;

    /** A page ends before the record that exceeds this, unless that is its first. */
    public static final int PAGE_BYTES_MAX = 1 << 20;

    /** The copies of a record on its way to the client: as bytes, Base64 and JSON, and in buffers. */
    public static final int CONTENT_COPIES = 6;

    /** The heap of the largest reply without contents. */
    public static final int REPLY_BYTES = 1 << 20;

    /** The phases of a search, in their order. */
    public enum Phase {
        /** Finds the places of the records that match the query. */
        MATCH,

        /** Finds the places of their dead letters. */
        LETTERS,

        /** Reads the contents of both. */
        LOAD
    }

    /** @param records those whose letters or contents are wanted */
    public record Request(
            int broker, Phase phase, FindQuery query, List<OffsetSpan> spans, List<FoundRecord> records) {}

    /**
     * @param spans those of the request, in their order
     * @param omitted the number of matches for which the limit has no room
     * @param unknownField see {@link io.millrace.find.match.RecordCriteria#unknownField}
     * @param waitMs above 0 if the leader cannot go on at once, because of a quota or a download
     */
    public record Reply(
            List<OffsetSpan> spans,
            List<FoundRecord> found,
            long omitted,
            List<SearchGap> gaps,
            Optional<String> unknownField,
            ByteCounts bytes,
            long waitMs) {
        /** The reply of a leader that cannot be asked. */
        public static Reply stopped(List<OffsetSpan> spans, String reason) {
            return new Reply(
                    spans.stream().map(span -> span.stoppedBy(reason)).toList(),
                    List.of(),
                    0,
                    List.of(),
                    Optional.empty(),
                    ByteCounts.NONE,
                    0);
        }
    }

    /** The bytes of logs that were read and skipped, and those of their filters. */
    public record ByteCounts(long read, long skipped, long filters) {
        public static final ByteCounts NONE = new ByteCounts(0, 0, 0);

        public ByteCounts plus(ByteCounts other) {
            return new ByteCounts(read + other.read, skipped + other.skipped, filters + other.filters);
        }
    }

    private ScanCall() {}
}
