package io.millrace.storage.segment;

import io.millrace.storage.LogDamage;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/** The known damage of one segment, in the order of its positions. Immutable. */
public record SegmentDamage(List<LogDamage> ranges) {
    public static final SegmentDamage NONE = new SegmentDamage(List.of());

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the first range that ends behind a position. */
    @Nullable
    public LogDamage behind(int position) {
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).endPosition() > position) {
                return ranges.get(i);
            }
        }
        return null;
    }

    /** Returns the first range whose last offset is at or behind an offset. */
    @Nullable
    public LogDamage reaching(long offset) {
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).lastOffset() >= offset) {
                return ranges.get(i);
            }
        }
        return null;
    }

    public boolean hasPosition(int position) {
        LogDamage next = behind(position);
        return next != null && next.position() <= position;
    }

    boolean hasOffset(long offset) {
        LogDamage next = reaching(offset);
        return next != null && next.contains(offset);
    }

    /** Adds ranges. They replace those that they overlap. */
    public SegmentDamage with(List<LogDamage> found) {
        Stream<LogDamage> kept = ranges.stream()
                .filter(old -> found.stream()
                        .noneMatch(each ->
                                each.firstOffset() <= old.lastOffset() && old.firstOffset() <= each.lastOffset()));
        return new SegmentDamage(Stream.concat(kept, found.stream())
                .sorted(Comparator.comparingInt(LogDamage::position))
                .toList());
    }

    /** Removes the ranges that lie completely between two positions. */
    public SegmentDamage without(int from, int to) {
        return new SegmentDamage(ranges.stream()
                .filter(range -> range.position() < from || range.endPosition() > to)
                .toList());
    }

    /** Returns what remains in a segment that was truncated to a size and an end offset. */
    public SegmentDamage truncatedTo(int size, long endOffset) {
        return new SegmentDamage(ranges.stream()
                .filter(range -> range.position() <= size && range.firstOffset() < endOffset)
                .map(range -> new LogDamage(
                        range.segmentBaseOffset(),
                        range.position(),
                        Math.min(range.endPosition(), size),
                        range.firstOffset(),
                        Math.min(range.lastOffset(), endOffset - 1),
                        range.cause()))
                .toList());
    }

    /** Returns the error for a reader that needs the records of a range. */
    public static CorruptRecordException error(LogDamage range) {
        return new CorruptRecordException("The records at offsets " + range.firstOffset() + " to " + range.lastOffset()
                + " are damaged: " + range.cause().description() + ". See: millrace doctor");
    }
}
