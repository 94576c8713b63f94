package io.millrace.storage.directory;

import io.millrace.storage.LogConfig;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.MaintenanceTask;
import io.millrace.storage.partition.LogOperations;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.system.OsError;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** The open logs of a store. Opens logs when they are first used, and deletes them. Safe for any thread. */
public final class OpenLogs {
    private final OpenLogDirs directories;
    private final LogPlacement placement;
    private final LogOperations operations;
    private final Function<TopicIdPartition, Optional<LogConfig>> configs;
    private final Executor blocking;
    private final Map<TopicIdPartition, CompletableFuture<RelocatableLog>> logs = new ConcurrentHashMap<>();

    /** Deletions in progress, by the name of the log's directory. Guarded by this. */
    private final Map<String, CompletableFuture<Void>> deletions = new HashMap<>();

    /**
     * Makes a store's set of open logs.
     *
     * @param configs returns the configuration of a log that is not open
     * @param blocking runs recovery
     */
    public OpenLogs(
            OpenLogDirs directories,
            LogPlacement placement,
            LogOperations operations,
            Function<TopicIdPartition, Optional<LogConfig>> configs,
            Executor blocking) {
        this.directories = directories;
        this.placement = placement;
        this.operations = operations;
        this.configs = configs;
        this.blocking = blocking;
    }

    /** Returns a log, and opens or creates it if necessary. */
    public CompletableFuture<RelocatableLog> open(TopicIdPartition partition, LogConfig config) {
        CompletableFuture<RelocatableLog> log = logs.get(partition);
        return log == null ? openNow(partition, config) : log;
    }

    /** As {@link #open}, but never creates a log. Empty if it was deleted. */
    public synchronized Optional<CompletableFuture<RelocatableLog>> openIfStored(
            TopicIdPartition partition, LogConfig config) {
        return directories.has(partition) ? Optional.of(openNow(partition, config)) : Optional.empty();
    }

    private synchronized CompletableFuture<RelocatableLog> openNow(TopicIdPartition partition, LogConfig config) {
        CompletableFuture<RelocatableLog> present = logs.get(partition);
        if (present != null) {
            return present;
        }
        Optional<LogDirectory> stored = directories.directoryOf(partition);
        if (stored.isEmpty() && !directories.canCreate(partition)) {
            return CompletableFuture.failedFuture(
                    new KafkaStorageException("the log directory of " + partition + " is offline"));
        }
        CompletableFuture<Void> nameIsFree = freeName(partition);
        CompletableFuture<SegmentedLog> opening;
        if (stored.isPresent()) {
            opening = nameIsFree.thenApplyAsync(nothing -> load(stored.get(), partition, config), blocking);
        } else {
            LogDirectory chosen = placement.choose(partition.topicPartition());
            directories.assign(partition, chosen);
            opening = nameIsFree.thenApply(nothing -> SegmentedLog.create(chosen.workers(), partition, config, 0));
        }
        CompletableFuture<RelocatableLog> log = opening.thenApply(opened -> new RelocatableLog(opened, operations));
        logs.put(partition, log);
        return log.whenComplete((opened, failure) -> {
            if (failure != null) {
                logs.remove(partition, log);
            }
        });
    }

    /** Deletes an older log with the same name, and completes when the name is free. */
    private CompletableFuture<Void> freeName(TopicIdPartition partition) {
        return directories
                .otherWithNameOf(partition)
                .map(this::delete)
                .orElseGet(
                        () -> deletions.getOrDefault(LogNames.of(partition), CompletableFuture.completedFuture(null)));
    }

    private SegmentedLog load(LogDirectory directory, TopicIdPartition partition, LogConfig config) {
        Volume volume = directory.volume();
        if (!volume.isOnline()) {
            throw volume.offline();
        }
        try {
            return OsError.whenFilesCanBeOpened(() -> {
                LogDirResolver.confirm(volume, partition, directories.areAllOnline());
                Checkpoint.Point point = directory.found().point(partition);
                return SegmentedLog.load(directory.workers(), partition, config, volume.pathOf(partition), point);
            });
        } catch (IOException e) {
            throw new KafkaStorageException(volume.failed(e).message(), e);
        }
    }

    /** Returns a log if it is open. */
    @Nullable
    public RelocatableLog get(TopicIdPartition partition) {
        CompletableFuture<RelocatableLog> log = logs.get(partition);
        return log != null && log.state() == Future.State.SUCCESS ? log.resultNow() : null;
    }

    /** Whether a log is open or being opened. */
    public boolean isUsed(TopicIdPartition partition) {
        return logs.containsKey(partition);
    }

    public List<SegmentedLog> all() {
        return logs.keySet().stream()
                .map(this::get)
                .filter(Objects::nonNull)
                .map(RelocatableLog::current)
                .toList();
    }

    /** Deletes a log. Completes when its name is free; its files are deleted after {@code file.delete.delay.ms}. */
    public synchronized CompletableFuture<Void> delete(TopicIdPartition partition) {
        Optional<LogDirectory> directory = directories.unassign(partition);
        if (directory.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<RelocatableLog> log = logs.remove(partition);
        CompletableFuture<Void> deletion =
                log == null ? deleteClosed(directory.get().workers(), partition) : log.thenCompose(this::deleteOpen);
        String name = LogNames.of(partition);
        deletions.put(name, deletion);
        return deletion.whenComplete((nothing, failure) -> ended(name, deletion));
    }

    private CompletableFuture<Void> deleteClosed(LogDirWorkers directory, TopicIdPartition partition) {
        LogConfig config = configs.apply(partition).orElse(LogConfig.DEFAULTS);
        return deleteFiles(directory, partition, config);
    }

    private CompletableFuture<Void> deleteOpen(RelocatableLog log) {
        log.deleted();
        return operations.cancel(log).thenCompose(nothing -> {
            SegmentedLog open = log.current();
            return open.retire().thenCompose(closed -> deleteFiles(open.directory(), open.partition(), open.config()));
        });
    }

    private static CompletableFuture<Void> deleteFiles(
            LogDirWorkers directory, TopicIdPartition partition, LogConfig config) {
        MaintenanceTask.DeleteLog task = MaintenanceTask.DeleteLog.of(
                partition, directory.volume().pathOf(partition), config.fileDeleteDelayMs());
        directory.maintenance().put(task);
        return task.done();
    }

    private synchronized void ended(String name, CompletableFuture<Void> deletion) {
        deletions.remove(name, deletion);
    }
}
