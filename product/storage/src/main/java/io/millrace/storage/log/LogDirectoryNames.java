package io.millrace.storage.log;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Gives each log of a log directory a directory name of its own. If the file system ignores case, {@code orders-0} and
 * {@code Orders-0} are one directory, so the log that comes second gets {@code Orders-0+1}. It keeps that name until it is
 * deleted, also in a copy on another file system. Safe for any thread.
 */
final class LogDirectoryNames {
    private final boolean ignoresCase;

    /** Directory names by {@link LogNames#of}. If the file system tells case apart, only those with a number. */
    private final Map<String, String> directories = new HashMap<>();

    /** The directory names in lower case. */
    private final Set<String> taken = new HashSet<>();

    /** @param existing the names in the directory that has the logs */
    LogDirectoryNames(boolean ignoresCase, List<String> existing) {
        this.ignoresCase = ignoresCase;
        for (String directory : existing) {
            String log = LogNames.withoutNumber(directory);
            boolean isLog = !LogNames.isFutureLog(log) && !LogNames.isDeleted(log);
            if (isLog && (ignoresCase || !log.equals(directory))) {
                taken.add(lowerCase(directory));
                directories.merge(log, directory, (one, other) -> one.compareTo(other) > 0 ? one : other);
            }
        }
    }

    /** Returns the name of a log's directory, which need not exist. No other log gets it before {@link #release}. */
    synchronized String directoryOf(String log) {
        return ignoresCase ? directories.computeIfAbsent(log, this::takeFreeName) : directories.getOrDefault(log, log);
    }

    private String takeFreeName(String log) {
        String name = log;
        for (int number = 1; !taken.add(lowerCase(name)); number++) {
            name = LogNames.numbered(log, number);
        }
        return name;
    }

    /** Frees the name of a directory that is durably gone. */
    synchronized void release(String directory) {
        if (directories.remove(LogNames.withoutNumber(directory), directory)) {
            taken.remove(lowerCase(directory));
        }
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
