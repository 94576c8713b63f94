package io.millrace.storage.compact;

import java.io.IOException;

/** Limits the speed of compaction, and stops it. */
interface CleanerThrottle {
    /**
     * Reports that bytes were read or written. May wait.
     *
     * @throws CleaningStoppedException if compaction has to stop now
     */
    void used(long bytes) throws IOException;
}
