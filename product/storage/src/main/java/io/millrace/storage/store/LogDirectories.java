package io.millrace.storage.store;

import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.disk.DirectoryInUseException;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.work.ThreadWorkers;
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
    public static LogStore open(LogStoreConfig config, PreviousLogDirs previous) throws IOException {
        return DiskLogStore.open(config, new FileDisk(), new ThreadWorkers("log"), previous);
    }
}
