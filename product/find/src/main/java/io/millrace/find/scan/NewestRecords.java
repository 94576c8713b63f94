package io.millrace.find.scan;

import io.millrace.api.find.FindQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Keeps the newest of the records that it is given, up to a limit. Pure. */
public final class NewestRecords {
    private final int limit;
    private final boolean onePerPartition;
    private final NavigableSet<FoundRecord> kept = new TreeSet<>(FoundRecord.OLDEST_FIRST);
    private final Map<TopicPartition, FoundRecord> last = new HashMap<>();
    private long omitted;

    /** @param onePerPartition whether a record replaces that of a lower offset, whatever their timestamps */
    public NewestRecords(int limit, boolean onePerPartition) {
        this.limit = limit;
        this.onePerPartition = onePerPartition;
    }

    /** For the matches of a query. The limit of a search for latest records applies to the topics, at its end. */
    public static NewestRecords of(FindQuery query) {
        return new NewestRecords(query.latest() ? FindQuery.LIMIT_MAX : query.limit(), query.latest());
    }

    /** The records of a partition have to come in the order of their offsets. */
    public void add(FoundRecord found) {
        FoundRecord replaced = onePerPartition ? last.put(found.id(), found) : null;
        if (replaced != null) {
            kept.remove(replaced);
        }
        kept.add(found);
        if (kept.size() > limit) {
            last.remove(kept.removeFirst().id());
            omitted++;
        }
    }

    /** The oldest first. */
    public List<FoundRecord> kept() {
        return List.copyOf(kept);
    }

    public long omitted() {
        return omitted;
    }
}
