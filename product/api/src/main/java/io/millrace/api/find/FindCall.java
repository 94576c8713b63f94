package io.millrace.api.find;

import io.millrace.protocol.operation.OperationType;
import java.util.List;

/**
 * One step of a search. The caller repeats it with the cursor of each page, until a page has none. Brokers keep nothing between the steps, so
 * any broker takes the next one, and a caller cancels a search by not calling again.
 */
public final class FindCall {
    public static final OperationType<Request, Page> TYPE =
            OperationType.json("FindRecords", Request.class, Page.class);

    public static final int CURSOR_CHARACTERS_MAX = 4_000_000;

    /** Longer than it takes to replace a leader that has lost power. */
    public static final long USUAL_PATIENCE_MS = 15_000;

    /**
     * @param query ignored with a cursor, which contains it
     * @param patienceMs how long the search waits for partitions that cannot be read, before it reports them as gaps
     */
    public record Request(FindQuery query, String cursor, long patienceMs) {
        public Request after(Page page) {
            return new Request(FindQuery.NONE, page.cursor(), patienceMs);
        }
    }

    /**
     * @param entries the next part of the timeline. They come when all partitions have been searched
     * @param cursor empty on the last page
     * @param waitMs before the next step
     */
    public record Page(List<TimelineEntry> entries, String cursor, long waitMs, Summary summary) {
        public boolean isLast() {
            return cursor.isEmpty();
        }

        /** Whether every record was searched. Only then does a timeline without entries mean "not found". */
        public boolean isComplete() {
            return isLast() && summary.gaps().isEmpty();
        }
    }

    /**
     * The state of the whole search so far.
     *
     * @param skippedBytes were not read, because their filters exclude a match
     * @param filterBytes the size of the filters that the search has used or built
     * @param omitted the oldest matches, for which the limit has no room
     * @param gaps sentences that name what was not searched, and why
     * @param notes sentences about the groups and dead letters that the timeline may lack
     */
    public record Summary(
            int topics,
            int partitions,
            int searchedPartitions,
            long readBytes,
            long skippedBytes,
            long filterBytes,
            long matches,
            long omitted,
            List<String> gaps,
            List<String> notes) {}

    private FindCall() {}
}
