package io.millrace.storage.log;

import io.millrace.storage.LogDamage;
import io.millrace.storage.segment.Segment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A log's segments in the order of their base offsets. Immutable. */
public final class SegmentList {
    static final SegmentList EMPTY = new SegmentList(new Segment[0]);

    private final Segment[] segments;

    private SegmentList(Segment[] segments) {
        this.segments = segments;
    }

    public static SegmentList of(List<Segment> inOrder) {
        return new SegmentList(inOrder.toArray(Segment[]::new));
    }

    public int size() {
        return segments.length;
    }

    public boolean isEmpty() {
        return segments.length == 0;
    }

    public Segment get(int index) {
        return segments[index];
    }

    public Segment last() {
        return segments[segments.length - 1];
    }

    /** Returns the index of the last segment whose base offset is not above an offset, -1 without one. */
    public int floor(long offset) {
        int low = 0;
        int high = segments.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (segments[middle].baseOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** Returns the offset behind a segment: the next one's base offset, or the log's end. */
    public long endOf(int index, long logEnd) {
        return index + 1 < segments.length ? segments[index + 1].baseOffset() : logEnd;
    }

    public SegmentList with(Segment next) {
        Segment[] more = Arrays.copyOf(segments, segments.length + 1);
        more[segments.length] = next;
        return new SegmentList(more);
    }

    /** Returns a list with one segment instead of some consecutive ones. Null if the list does not have all of them. */
    @Nullable
    public SegmentList replace(List<Segment> replaced, Segment by) {
        int from = floor(replaced.getFirst().baseOffset());
        if (from < 0 || from + replaced.size() > segments.length) {
            return null;
        }
        for (int i = 0; i < replaced.size(); i++) {
            if (segments[from + i] != replaced.get(i)) {
                return null;
            }
        }
        List<Segment> all = new ArrayList<>(all());
        all.subList(from, from + replaced.size()).clear();
        all.add(from, by);
        return of(all);
    }

    public SegmentList from(int index) {
        return new SegmentList(Arrays.copyOfRange(segments, index, segments.length));
    }

    public List<Segment> before(int index) {
        return List.of(Arrays.copyOf(segments, index));
    }

    public List<Segment> all() {
        return List.of(segments);
    }

    public long sizeInBytes() {
        long sum = 0;
        for (Segment segment : segments) {
            sum += segment.sizeInBytes();
        }
        return sum;
    }

    /** Returns the known damage that reaches an offset or lies behind it. */
    public List<LogDamage> damageFrom(long offset) {
        return Arrays.stream(segments)
                .flatMap(segment -> segment.damage().ranges().stream())
                .filter(range -> range.lastOffset() >= offset)
                .toList();
    }

    /** Takes the damage of the segments that had the same files before the log was opened again, up to the log's end. */
    public void takeDamageOf(SegmentList earlier, long logEnd) {
        for (Segment old : earlier.segments) {
            int index = floor(old.baseOffset());
            if (index >= 0 && segments[index].baseOffset() == old.baseOffset()) {
                Segment segment = segments[index];
                segment.damage(old.damage()
                        .truncatedTo(segment.sizeInBytes(), logEnd)
                        .with(segment.damage().ranges()));
            }
        }
    }
}
