package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pages that Linux has passed to the disks, and that these have not written yet. Linux reports only the sum of all disks. */
final class WriteBackQueue {
    private static final Logger LOG = LoggerFactory.getLogger(WriteBackQueue.class);
    private static final Pattern SIZE_KB = Pattern.compile("\nWriteback: +(\\d{1,18}) kB");

    /** More than the flushes at durability=disk usually queue. */
    private static final long SHORT_KB_MAX = 16 << 10;

    private WriteBackQueue() {}

    /**
     * Whether a read from a disk would wait behind many writes. Returns false if that is not known.
     *
     * @param meminfo a file in the format of /proc/meminfo
     */
    static boolean isLong(Path meminfo) {
        try {
            Matcher size = SIZE_KB.matcher(Files.readString(meminfo));
            return size.find() && Long.parseLong(size.group(1)) > SHORT_KB_MAX;
        } catch (IOException e) {
            LOG.debug("Cannot read {}. Segments are preallocated during write-back too", meminfo, e);
            return false;
        }
    }
}
