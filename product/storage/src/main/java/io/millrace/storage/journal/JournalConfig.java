package io.millrace.storage.journal;

/**
 * The configuration of a log directory's journal.
 *
 * @param fromLogs number of logs from which a flush of small appends creates the journal
 * @param fileBytes size of each file, a multiple of 4 KB
 * @param maxBytes limits the size of the journal, and so what a start after a crash has to read. At least four files
 */
public record JournalConfig(int fromLogs, int fileBytes, long maxBytes) {
    public static final JournalConfig DEFAULTS = new JournalConfig(2, 8 << 20, 1L << 30);

    /** Even a small or full volume has a journal of so many files. */
    public static final int FILES_MIN = 4;

    public JournalConfig {
        if (maxBytes < (long) FILES_MIN * fileBytes) {
            throw new IllegalArgumentException(
                    "a journal of " + maxBytes + " bytes cannot hold " + FILES_MIN + " files of " + fileBytes);
        }
    }
}
