package io.millrace.storage.store;

import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.LogStoreFactory;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.work.Workers;
import java.io.IOException;

/** Opens {@link DiskLogStore}s. {@link io.millrace.storage.LogDirectories} loads it by its name. */
public final class DiskLogStoreFactory implements LogStoreFactory {
    @Override
    public LogStore open(LogStoreConfig config, Disk disk, Workers workers, PreviousLogDirs previous)
            throws IOException {
        return DiskLogStore.open(config, disk, workers, previous);
    }
}
