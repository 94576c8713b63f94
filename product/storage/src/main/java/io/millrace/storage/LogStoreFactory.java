package io.millrace.storage;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.work.Workers;
import java.io.IOException;

/** Opens log stores for {@link LogDirectories}, which finds the implementation by its name. */
public interface LogStoreFactory {
    /** See {@link LogDirectories#open(LogStoreConfig, Disk, Workers, PreviousLogDirs)}. */
    LogStore open(LogStoreConfig config, Disk disk, Workers workers, PreviousLogDirs previous) throws IOException;
}
