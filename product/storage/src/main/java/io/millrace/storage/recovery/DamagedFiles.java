package io.millrace.storage.recovery;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the files of damaged segments after their repair, as {@code BASE-OFFSET.TIME.damaged} in the log's directory. They are
 * never read again, and serve the search for the cause. While the new segment still has damage, the original may have the only copy of those
 * records. It has the suffix {@link SegmentName#UNREPAIRED} then, and no time limit.
 */
public final class DamagedFiles {
    private static final long KEPT_MS = Duration.ofDays(7).toMillis();
    private static final int KEPT_MAX = 3;
    private static final String SUFFIX = ".damaged";
    private static final Pattern NAME = Pattern.compile("\\d{20}\\.(\\d{1,18})\\" + SUFFIX);

    private DamagedFiles() {}

    /** A kept file, and the time at which it is to be deleted. */
    public record Kept(Path path, long untilMs) {}

    /** Returns the kept files among the names in a log's directory, the newest first. */
    static List<Kept> among(Path log, List<String> names) {
        return names.stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> new Kept(log.resolve(name.group()), Long.parseLong(name.group(1)) + KEPT_MS))
                .sorted(Comparator.comparingLong(Kept::untilMs).reversed())
                .toList();
    }

    /**
     * Renames the file of a retired segment, and deletes the oldest kept files above the limit. Needs no space.
     *
     * @param isRepaired whether its replacement has no damage
     * @return nothing if the file has no time limit
     */
    static Optional<Kept> keep(Disk disk, Segment damaged, boolean isRepaired, long nowMs) throws IOException {
        Path log = damaged.directory();
        Path original = SegmentName.path(log, damaged.baseOffset(), SegmentName.UNREPAIRED);
        // The result of an earlier, partial repair has no record that its replacement lacks.
        if (!disk.exists(original)) {
            disk.rename(damaged.log().path(), original);
        }
        Optional<Kept> kept = Optional.empty();
        if (isRepaired) {
            for (Kept old :
                    among(log, disk.list(log)).stream().skip(KEPT_MAX - 1).toList()) {
                disk.delete(old.path());
            }
            Path expiring = pathOf(log, damaged.baseOffset(), nowMs);
            disk.rename(original, expiring);
            kept = Optional.of(new Kept(expiring, nowMs + KEPT_MS));
        }
        disk.syncDirectory(log);
        return kept;
    }

    static Path pathOf(Path log, long baseOffset, long nowMs) {
        return SegmentName.path(log, baseOffset, "." + nowMs + SUFFIX);
    }
}
