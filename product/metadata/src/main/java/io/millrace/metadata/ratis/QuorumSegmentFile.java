package io.millrace.metadata.ratis;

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

    /** The segments of a group, oldest first. */
    static List<QuorumSegmentFile> list(Path group) throws IOException {
        Path directory = group.resolve("current");
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> of(file).stream())
                    .sorted(Comparator.comparingLong(QuorumSegmentFile::first))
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
