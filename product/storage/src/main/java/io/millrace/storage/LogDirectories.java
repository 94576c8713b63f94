package io.millrace.storage;

import io.millrace.storage.disk.DirectoryInUseException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.work.ThreadWorkers;
import io.millrace.storage.work.Workers;
import java.io.IOException;

/**
 * Opens the log store of a broker over one or more log directories. Opening it reads only checkpoints and file names. A log is
 * opened when it is first used.
 */
public final class LogDirectories {
    private LogDirectories() {}

    /**
     * Opens the log directories of a configuration. One that cannot be read or written is offline, and the store works with the
     * others.
     *
     * @throws DirectoryInUseException if another broker uses one of them
     * @throws IOException if none can be read and written
     */
    public static LogStore open(LogStoreConfig config) throws IOException {
        return open(config, PreviousLogDirs.NONE);
    }

    /** As {@link #open(LogStoreConfig)}, for a broker that ran before. */
    public static LogStore open(LogStoreConfig config, PreviousLogDirs previous) throws IOException {
        return open(config, new FileDisk(), new ThreadWorkers("log"), previous);
    }

    /** As {@link #open(LogStoreConfig, PreviousLogDirs)}, with the caller's disk and threads. */
    public static LogStore open(LogStoreConfig config, Disk disk, Workers workers, PreviousLogDirs previous)
            throws IOException {
        return factory().open(config, disk, workers, previous);
    }

    /** The implementation depends on this package, so a direct reference would make a cycle. A service loader would open every jar. */
    private static LogStoreFactory factory() {
        try {
            return Class.forName("io.millrace.storage.store.DiskLogStoreFactory")
                    .asSubclass(LogStoreFactory.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot load the implementation of " + LogStoreFactory.class.getName(), e);
        }
    }
}
