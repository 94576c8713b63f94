package io.millrace.storage.flush;

import io.millrace.storage.journal.JournalConfig;

/**
 * The lengths of the journal at which something changes. They count back from its newest entry.
 *
 * @param dueBytes a log with an older entry may be flushed to its own files
 * @param overdueBytes a log with an older entry is flushed as fast as the disk allows
 * @param maxBytes a longer journal takes no appends
 */
record JournalLimits(long dueBytes, long overdueBytes, long maxBytes) {
    private static final int SHARE_OF_VOLUME = 32;

    /** @param needsSpace whether the volume is nearly full */
    static JournalLimits of(JournalConfig config, long volumeBytes, boolean needsSpace) {
        long file = config.fileBytes();
        long min = JournalConfig.FILES_MIN * file;
        long max = needsSpace ? min : Math.clamp(volumeBytes / SHARE_OF_VOLUME, min, config.maxBytes());
        // A file is free only when all its entries are, and the newest one is incomplete.
        return new JournalLimits(Math.min(2 * file, max / JournalConfig.FILES_MIN), max - 2 * file, max);
    }
}
