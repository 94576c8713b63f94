package io.millrace.tables.maintenance;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Decides which files to merge, which snapshots to expire, and which files are garbage. Pure. */
final class MaintenancePlan {
    /** A larger file stays as it is. */
    static final long SMALL_BYTES = 64L << 20;

    /** Rewriting so little costs less than another file costs its readers. */
    static final long CHEAP_BYTES = 4L << 20;

    static final int SNAPSHOTS_MAX = 1_000;
    private static final long MERGED_BYTES_MAX = 2 * SMALL_BYTES;
    private static final int MERGED_FILES_MAX = 200;

    private MaintenancePlan() {}

    /**
     * Returns the files of one partition to merge, or none. A file is rewritten only with at least as many other bytes, so a row is rewritten
     * a few times at most, and each small file that stays is larger than all smaller ones together.
     */
    static <F> List<F> merge(List<F> files, ToLongFunction<F> bytes) {
        List<F> small = files.stream()
                .filter(file -> bytes.applyAsLong(file) < SMALL_BYTES)
                .sorted(Comparator.comparingLong(bytes))
                .limit(MERGED_FILES_MAX)
                .toList();
        long sum = 0;
        int count = 0;
        for (int i = 0; i < small.size(); i++) {
            long size = bytes.applyAsLong(small.get(i));
            if (sum + size > MERGED_BYTES_MAX && count > 1) {
                break;
            }
            if (size <= sum || sum + size <= CHEAP_BYTES) {
                count = i + 1;
            }
            sum += size;
        }
        return count < 2 ? List.of() : small.subList(0, count);
    }

    /**
     * Returns the time before which snapshots expire. A reader can start on a snapshot until the next one exists, so that moment counts.
     *
     * @param timesMs those of all snapshots
     */
    static long expiryMs(List<Long> timesMs, long nowMs, long keepMs) {
        List<Long> newestFirst =
                timesMs.stream().sorted(Comparator.reverseOrder()).toList();
        for (int i = 0; i < newestFirst.size(); i++) {
            if (newestFirst.get(i) <= nowMs - keepMs || i + 1 == SNAPSHOTS_MAX) {
                return newestFirst.get(i);
            }
        }
        return 0;
    }

    /** Compares the names of files, which are unique, because other tools may spell a location differently. */
    static List<String> garbage(List<String> listedKeys, Set<String> usedUrls) {
        Set<String> used = usedUrls.stream().map(MaintenancePlan::fileName).collect(Collectors.toSet());
        return listedKeys.stream().filter(key -> !used.contains(fileName(key))).toList();
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
