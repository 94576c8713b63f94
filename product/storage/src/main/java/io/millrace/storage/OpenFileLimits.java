package io.millrace.storage;

/**
 * Limits the file descriptors that a log store uses.
 *
 * @param keptMax number of files that stay open for readers. Twice as many stay open for appends in each log directory
 * @param inUseMax number of files that readers may use at the same time. Above it, a fetch gets records of only one partition
 */
public record OpenFileLimits(int keptMax, int inUseMax) {
    /** The limits of a process that has enough file descriptors. */
    public static final OpenFileLimits DEFAULTS = keeping(512);

    /** Number of files that stay open for appends in each log directory. */
    public int forAppendsMax() {
        return 2 * keptMax;
    }

    /** Returns limits that allow any number of files in use. */
    public static OpenFileLimits keeping(int keptMax) {
        return new OpenFileLimits(keptMax, Integer.MAX_VALUE);
    }
}
