package io.millrace.standby.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The log of a partition, with one entry for each offset. Deleted and compacted records stay in the list, behind the offsets that say so. */
final class ModelLog {
    static final long NO_TRANSACTION = -1;

    final List<Entry> entries = new ArrayList<>();
    long start;
    long compactedEnd;

    enum Type {
        RECORD,
        COMMIT,
        ABORT
    }

    /**
     * @param id differs between all entries of a run
     * @param transaction also serves as the producer id
     */
    record Entry(long id, Type type, long transaction) {}

    /** The time of all records. */
    long timeMs = Long.MAX_VALUE;

    long firstSince(long sinceMs) {
        return timeMs >= sinceMs && start < end() ? start : -1;
    }

    long end() {
        return entries.size();
    }

    /** Returns the first offset of each open transaction. */
    Map<Long, Long> open() {
        Map<Long, Long> open = new TreeMap<>();
        for (int offset = 0; offset < entries.size(); offset++) {
            Entry entry = entries.get(offset);
            if (entry.type() != Type.RECORD) {
                open.remove(entry.transaction());
            } else if (entry.transaction() != NO_TRANSACTION) {
                open.putIfAbsent(entry.transaction(), (long) offset);
            }
        }
        return open;
    }

    long stable() {
        return open().values().stream().min(Long::compare).orElse(end());
    }

    /** Returns the records in a range that a consumer of committed records gets, at the latest when the open transactions are aborted. */
    List<Entry> visible(long from, long to) {
        List<Entry> visible = new ArrayList<>();
        Map<Long, Type> nextMarkers = new HashMap<>();
        for (int offset = entries.size() - 1; offset >= from; offset--) {
            Entry entry = entries.get(offset);
            if (entry.type() != Type.RECORD) {
                nextMarkers.put(entry.transaction(), entry.type());
            } else if (offset < to
                    && (entry.transaction() == NO_TRANSACTION || nextMarkers.get(entry.transaction()) == Type.COMMIT)) {
                visible.add(entry);
            }
        }
        return visible.reversed();
    }

    List<Entry> visible() {
        return visible(0, end());
    }

    void truncate(long offset) {
        entries.subList((int) Math.min(offset, end()), entries.size()).clear();
        start = Math.min(start, end());
        compactedEnd = Math.min(compactedEnd, end());
    }

    ModelLog copy() {
        var copy = new ModelLog();
        copy.entries.addAll(entries);
        copy.start = start;
        copy.compactedEnd = compactedEnd;
        return copy;
    }
}
