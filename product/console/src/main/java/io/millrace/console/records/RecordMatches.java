package io.millrace.console.records;

import io.millrace.console.records.RecordQuery.Match;
import io.millrace.protocol.records.FetchedBatches;
import java.util.Collection;
import java.util.PriorityQueue;
import org.apache.kafka.common.record.internal.Record;

/** Collects the matches of one request that reads forwards. */
final class RecordMatches implements FetchedBatches.Visitor {
    private final RecordQuery query;
    private final int limit;
    private final boolean newest;
    private final PriorityQueue<Match> found = new PriorityQueue<>(RecordQuery.OLDEST_FIRST);
    private long bytes;

    /** @param newest whether to read on at the limit, and keep the newest records */
    RecordMatches(RecordQuery query, int limit, boolean newest) {
        this.query = query;
        this.limit = limit;
        this.newest = newest;
    }

    @Override
    public boolean visit(int partition, Record entry) {
        if (found.size() < limit || entry.timestamp() >= found.element().timestamp()) {
            query.match(partition, entry).ifPresent(this::add);
        }
        return bytes < RecordQuery.RESPONSE_BYTES_MAX && (newest || found.size() < limit);
    }

    private void add(Match match) {
        found.add(match);
        bytes += match.bytes();
        if (found.size() > limit) {
            found.remove();
        }
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return query.heapBytes(recordBytes, headerBytes);
    }

    Collection<Match> found() {
        return found;
    }
}
