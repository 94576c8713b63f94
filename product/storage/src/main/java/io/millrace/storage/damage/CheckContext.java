package io.millrace.storage.damage;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The parts of a store that all checks use. */
final class CheckContext {
    private final OpenLogDirs directories;
    private final OpenLogs logs;
    private final LogStoreConfig config;
    private final DamagedLogs damaged;
    private final Runnable wake;
    private final LongAdder checkedBytes = new LongAdder();
    private @Nullable ByteBuffer transfer;

    /** @param wake lets the checks continue after one has waited */
    CheckContext(OpenLogDirs directories, OpenLogs logs, LogStoreConfig config, DamagedLogs damaged, Runnable wake) {
        this.directories = directories;
        this.logs = logs;
        this.config = config;
        this.damaged = damaged;
        this.wake = wake;
    }

    OpenLogDirs directories() {
        return directories;
    }

    OpenLogs logs() {
        return logs;
    }

    DamagedLogs damaged() {
        return damaged;
    }

    LongAdder checkedBytes() {
        return checkedBytes;
    }

    long steadyMs() {
        return config.clock().steadyMs();
    }

    long nowMs() {
        return config.clock().millis();
    }

    /** Returns the configuration of a log that is not open. Empty if the broker does not know its partition. */
    Optional<LogConfig> configOf(TopicIdPartition partition) {
        return config.configs().apply(partition);
    }

    /** Lets the checks continue when something has completed. */
    <T> CompletableFuture<T> wakeAfter(CompletableFuture<T> awaited) {
        var _ = awaited.whenComplete((result, failure) -> wake.run());
        return awaited;
    }

    /** Opens a file for the thread that works on the checks. */
    BlockReader open(Disk disk, Path file, ScanReads reads) throws IOException {
        ByteBuffer buffer = transfer == null ? BlockReader.newTransferBuffer() : transfer;
        transfer = buffer;
        return new BlockReader(reads == ScanReads.UNCACHED ? disk.openUncached(file) : disk.openToRead(file), buffer);
    }
}
