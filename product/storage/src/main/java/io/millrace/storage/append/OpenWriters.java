package io.millrace.storage.append;

import io.millrace.storage.log.LogState;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits how many files of one log directory are open for appends. Above the limit, files without recent appends are closed
 * (second-chance order), also if they are not flushed. The log's own writer closes them, and its next append opens the file again. Safe for
 * any thread.
 */
public final class OpenWriters {
    private static final int MAX_TRIES = 8;

    private final int max;
    /** A set, because a closed file stays here until its turn, and may be opened again before. */
    private final SequencedSet<OpenWriter> open = new LinkedHashSet<>();

    private record OpenWriter(SegmentWriter writer, LogWriter log) {}

    public OpenWriters(int max) {
        this.max = max;
    }

    /** Adds a file that was opened, and closes others if there are too many. */
    synchronized void opened(SegmentWriter writer, LogWriter log) {
        open.add(new OpenWriter(writer, log));
        closeExcess();
    }

    /** Number of open files, including some that were closed since the last {@link #closeExcess}. */
    public synchronized int count() {
        return open.size();
    }

    /** Closes some of the files above the limit. Files that are in use are closed by a later call. */
    void closeExcess() {
        closeExcess(MAX_TRIES);
    }

    /** As {@link #closeExcess()}, but looks at every file. */
    public synchronized void closeAllExcess() {
        closeExcess(open.size());
    }

    private synchronized void closeExcess(int triesMax) {
        for (int tries = 0; tries < triesMax && open.size() > max; tries++) {
            OpenWriter oldest = open.removeFirst();
            if (oldest.writer.isOpen()) {
                closeIfUnused(oldest);
                open.add(oldest);
            }
        }
    }

    private static void closeIfUnused(OpenWriter oldest) {
        if (!oldest.writer.takeRecentlyUsed()) {
            oldest.log.tasks().put(new Close(oldest));
        }
    }

    private static final class Close extends LogTask {
        private final SegmentWriter writer;

        Close(OpenWriter oldest) {
            super(oldest.log);
            this.writer = oldest.writer;
        }

        @Override
        boolean trims() {
            return true;
        }

        @Override
        void run() throws IOException {
            LogState state = log().state();
            if (state.durable().offset() < state.end().offset()) {
                log().requestFlush(); // the journal may still read the last appends from this file
            } else {
                log().trim();
                writer.closeIfIdle();
            }
        }

        @Override
        void refuse(LogState.Refusal why) {} // a log that is closed or paused closes its files itself
    }
}
