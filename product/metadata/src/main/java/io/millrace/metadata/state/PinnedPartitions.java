package io.millrace.metadata.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The indexes of a topic's pinned partitions.
 *
 * @param ranges ascending, with a gap between any two
 */
public record PinnedPartitions(List<Range> ranges) {
    public static final PinnedPartitions NONE = new PinnedPartitions(List.of());

    public record Range(int first, int last) {}

    public static PinnedPartitions of(BitSet partitions) {
        List<Range> ranges = new ArrayList<>();
        int first = partitions.nextSetBit(0);
        while (first >= 0) {
            int end = partitions.nextClearBit(first);
            ranges.add(new Range(first, end - 1));
            first = partitions.nextSetBit(end);
        }
        return new PinnedPartitions(List.copyOf(ranges));
    }

    /** The partitions of a topic that has this many. */
    public static PinnedPartitions all(int count) {
        return new PinnedPartitions(List.of(new Range(0, count - 1)));
    }

    /** Reads a {@link #text}. */
    public static PinnedPartitions parse(String text) {
        BitSet partitions = new BitSet();
        for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] ends = range.split("-", -1);
            partitions.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
        return of(partitions);
    }

    public BitSet indexes() {
        BitSet partitions = new BitSet();
        ranges.forEach(range -> partitions.set(range.first, range.last + 1));
        return partitions;
    }

    /** Returns a list such as {@code 0-3,7}. */
    public String text() {
        return ranges.stream()
                .map(range ->
                        range.first == range.last ? Integer.toString(range.first) : range.first + "-" + range.last)
                .collect(Collectors.joining(","));
    }
}
