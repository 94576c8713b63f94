package io.millrace.storage.segment;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/** Names of segment files, as in Kafka: the base offset with 20 digits, and a suffix for the kind of file. */
public final class SegmentName {
    public static final String LOG = ".log";
    public static final String OFFSET_INDEX = ".index";
    public static final String TIME_INDEX = ".timeindex";
    public static final String TXN_INDEX = ".txnindex";
    public static final String SNAPSHOT = ".snapshot";

    /** The original of a segment whose repair is not complete. */
    public static final String UNREPAIRED = ".unrepaired.damaged";

    /** Additional suffix of a file that will be deleted. */
    public static final String DELETED = ".deleted";

    /** Additional suffix of the files that compaction writes, until they replace the original segment. */
    public static final String CLEANED = ".cleaned";

    private static final int DIGITS = 20;

    private SegmentName() {}

    public static Path path(Path directory, long offset, String suffix) {
        String digits = Long.toString(offset);
        return directory.resolve("0".repeat(DIGITS - digits.length()) + digits + suffix);
    }

    /** Returns the offsets in the names that have a suffix. */
    public static NavigableSet<Long> offsetsOf(List<String> names, String suffix) {
        NavigableSet<Long> offsets = new TreeSet<>();
        names.forEach(name -> offsetOf(name, suffix).ifPresent(offsets::add));
        return offsets;
    }

    /** Returns the offset in a file's name, empty if the file has another suffix. */
    public static OptionalLong offsetOf(String name, String suffix) {
        if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix)) {
            return OptionalLong.empty();
        }
        long offset = 0;
        for (int i = 0; i < DIGITS; i++) {
            int digit = name.charAt(i) - '0';
            if (digit < 0 || digit > 9 || offset > (Long.MAX_VALUE - digit) / 10) {
                return OptionalLong.empty();
            }
            offset = offset * 10 + digit;
        }
        return OptionalLong.of(offset);
    }
}
