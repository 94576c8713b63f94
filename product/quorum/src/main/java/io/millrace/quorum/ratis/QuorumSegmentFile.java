package io.millrace.quorum.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A segment of the Raft log.
 *
 * @param first index of the first entry
 * @param last index of the last entry, or {@link #OPEN}
 */
record QuorumSegmentFile(Path path, long first, long last) {
    /** {@link #last} of the segment that Ratis still appends to. */
    static final long OPEN = Long.MAX_VALUE;

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    /** The segments of a group, oldest first, without the {@link #stale} ones. */
    static List<QuorumSegmentFile> list(Path group) throws IOException {
        List<QuorumSegmentFile> all = all(group);
        return all.subList(staleCount(group, all), all.size()).stream()
                .filter(segment -> !segment.isCopyOfAny(all))
                .toList();
    }

    /**
     * The segments that Ratis has renamed or deleted. A copy has them if its first pass ran beside the broker, and its second pass deleted
     * nothing. Other files have all their entries.
     */
    static List<QuorumSegmentFile> stale(Path group) throws IOException {
        List<QuorumSegmentFile> current = list(group);
        return all(group).stream().filter(segment -> !current.contains(segment)).toList();
    }

    private boolean isCopyOfAny(List<QuorumSegmentFile> all) {
        return isOpen() && all.stream().anyMatch(other -> other.first == first && !other.isOpen());
    }

    /** Counts the segments before the last gap that the snapshot covers. */
    private static int staleCount(Path group, List<QuorumSegmentFile> all) throws IOException {
        for (int next = all.size() - 1; next > 0; next--) {
            QuorumSegmentFile before = all.get(next - 1);
            long first = all.get(next).first;
            boolean isGap = before.isOpen() ? before.first < first : before.last + 1 < first;
            if (isGap && first <= SnapshotFiles.lastIndex(RatisProperties.snapshots(group)) + 1) {
                return next;
            }
        }
        return 0;
    }

    /** An open segment comes before a closed one with the same first entry. */
    private static List<QuorumSegmentFile> all(Path group) throws IOException {
        Path directory = group.resolve("current");
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> of(file).stream())
                    .sorted(Comparator.comparingLong(QuorumSegmentFile::first)
                            .thenComparing(segment -> !segment.isOpen()))
                    .toList();
        }
    }

    private static Optional<QuorumSegmentFile> of(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) != null
                        ? new QuorumSegmentFile(file, Long.parseLong(name.group(1)), OPEN)
                        : new QuorumSegmentFile(file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
    }

    boolean isOpen() {
        return last == OPEN;
    }
}
