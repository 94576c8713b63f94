package io.millrace.queues.delivery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Values of offsets, stored by range. Neighbouring ranges with equal values are one range. Not thread-safe. */
public final class OffsetRanges<V> {
    private final TreeMap<Long, Range<V>> ranges = new TreeMap<>();

    /** Offsets with the same value, from the first to the last, both included. */
    public record Range<V>(long first, long last, V value) {
        public long size() {
            return last - first + 1;
        }
    }

    /** All ranges by offset, as an unmodifiable view. */
    public Collection<Range<V>> all() {
        return Collections.unmodifiableCollection(ranges.values());
    }

    /** The ranges from the last one that starts at or before an offset, as an unmodifiable view. */
    public Collection<Range<V>> from(long offset) {
        Long before = ranges.floorKey(offset);
        return Collections.unmodifiableCollection(
                ranges.tailMap(before == null ? offset : before, true).values());
    }

    /** The parts of the ranges between two offsets, both included. Offsets without a value are missing. */
    public List<Range<V>> between(long first, long last) {
        List<Range<V>> found = new ArrayList<>();
        if (first > last) {
            return found;
        }
        Long before = ranges.floorKey(first);
        for (Range<V> range :
                ranges.subMap(before == null ? first : before, true, last, true).values()) {
            if (range.last() >= first) {
                found.add(new Range<>(Math.max(first, range.first()), Math.min(last, range.last()), range.value()));
            }
        }
        return found;
    }

    /** Sets the value of all offsets in a range. */
    public void put(long first, long last, V value) {
        remove(first, last);
        long start = first;
        long end = last;
        Map.Entry<Long, Range<V>> before = ranges.lowerEntry(first);
        if (before != null
                && before.getValue().last() == first - 1
                && before.getValue().value().equals(value)) {
            start = before.getKey();
        }
        Range<V> after = ranges.get(last + 1);
        if (after != null && after.value().equals(value)) {
            end = after.last();
            ranges.remove(after.first());
        }
        ranges.put(start, new Range<>(start, end, value));
    }

    public void remove(long first, long last) {
        Map.Entry<Long, Range<V>> before = ranges.lowerEntry(first);
        if (before != null && before.getValue().last() >= first) {
            Range<V> range = before.getValue();
            ranges.put(range.first(), new Range<>(range.first(), first - 1, range.value()));
            keepAfter(last, range);
        }
        NavigableMap<Long, Range<V>> inside = ranges.subMap(first, true, last, true);
        Map.Entry<Long, Range<V>> end = inside.lastEntry();
        inside.clear();
        if (end != null) {
            keepAfter(last, end.getValue());
        }
    }

    private void keepAfter(long last, Range<V> range) {
        if (range.last() > last) {
            ranges.put(last + 1, new Range<>(last + 1, range.last(), range.value()));
        }
    }
}
