package io.millrace.storage.directory;

import io.millrace.protocol.KeptTopicName;
import io.millrace.storage.LogConfig;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.ReturnedLogs;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open logs of a store. Opens logs when they are first used, and renames and deletes them. Safe for any thread. */
public final class OpenLogs {
    private static final Logger LOG = LoggerFactory.getLogger(OpenLogs.class);

    private final OpenLogDirs directories;
    private final LogPlacement placement;
    private final LogOperations operations;
    private final Function<TopicIdPartition, Optional<LogConfig>> configs;
    private final Executor blocking;
    private final Map<TopicIdPartition, CompletableFuture<RelocatableLog>> logs = new ConcurrentHashMap<>();

    /** Deletions and renames in progress, by the name that they free. Guarded by this. */
    private final Map<String, CompletableFuture<Void>> deletions = new HashMap<>();

    /** Renames in progress, by the log's new name. Guarded by this. */
    private final Map<TopicIdPartition, Rename> renames = new HashMap<>();

    /** @param isDeleted set if the log is deleted meanwhile; shared by the renames of one log */
    private record Rename(TopicIdPartition from, CompletableFuture<ClosedFiles> done, AtomicBoolean isDeleted) {}

    /** The place of a log that is not open. A log that was never written to has no files. */
    private record ClosedFiles(LogDirectory directory, boolean exist) {}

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
            CompletableFuture<ClosedFiles> files = closedFiles(renames.get(partition), stored.get());
            opening = nameIsFree
                    .thenCompose(nothing -> files)
                    .thenApplyAsync(
                            found -> found.exist
                                    ? load(found.directory, partition, config)
                                    : SegmentedLog.create(found.directory.workers(), partition, config, 0),
                            blocking);
        } else {
            LogDirectory chosen = placement.choose(partition.topicPartition());
            directories.assign(partition, chosen);
            opening = nameIsFree.thenApply(nothing -> SegmentedLog.create(chosen.workers(), partition, config, 0));
        }
        CompletableFuture<RelocatableLog> log =
                opening.thenCompose(opened -> saveLostEnd(new RelocatableLog(opened, operations)));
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

    /** The recovery point on disk must move back before the log takes appends. A reload does that. */
    private static CompletableFuture<RelocatableLog> saveLostEnd(RelocatableLog log) {
        if (log.lostEndOffset() < 0) {
            return CompletableFuture.completedFuture(log);
        }
        LOG.error(
                "The log in {} ends at offset {}, but it was flushed up to offset {}. Files are missing, too short or outdated. See: millrace doctor",
                log.current().state().path(),
                log.end().offset(),
                log.lostEndOffset());
        return log.reload().thenApply(_ -> log);
    }

    private SegmentedLog load(LogDirectory directory, TopicIdPartition partition, LogConfig config) {
        Volume volume = directory.volume();
        if (!volume.isOnline()) {
            throw volume.offline();
        }
        try {
            return OsError.whenFilesCanBeOpened(() -> {
                LogDirResolver.confirm(volume, partition, directories.areAllOnline());
                ReturnedLogs.keepIfOtherTopic(volume, partition, volume.pathOf(partition));
                PartitionMetadata.restore(volume, volume.pathOf(partition), partition.topicId());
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

    /** Number of logs that are open or being opened. */
    public int count() {
        return logs.size();
    }

    /** The partitions whose logs are open or being opened. */
    public List<TopicIdPartition> partitions() {
        return List.copyOf(logs.keySet());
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
        Rename rename = renames.remove(partition);
        if (rename != null && log == null) {
            rename.isDeleted.set(true);
            directory.get().workers().maintenance().deleteDue();
        }
        return freesName(
                partition,
                log == null
                        ? closedFiles(rename, directory.get())
                                .thenCompose(files -> deleteClosed(files.directory, partition))
                        : log.thenCompose(this::deleteOpen));
    }

    private static CompletableFuture<ClosedFiles> closedFiles(@Nullable Rename rename, LogDirectory directory) {
        return rename == null ? CompletableFuture.completedFuture(new ClosedFiles(directory, true)) : rename.done;
    }

    private synchronized CompletableFuture<Void> freesName(
            TopicIdPartition partition, CompletableFuture<Void> deletion) {
        String name = LogNames.of(partition);
        deletions.put(name, deletion);
        return deletion.whenComplete((nothing, failure) -> ended(name, deletion));
    }

    private CompletableFuture<Void> deleteClosed(LogDirectory directory, TopicIdPartition partition) {
        directory.found().forget(partition);
        LogConfig config = configs.apply(partition).orElse(LogConfig.DEFAULTS);
        return directory.whenReplayed().thenCompose(_ -> deleteFiles(directory.workers(), partition, config));
    }

    private CompletableFuture<Void> deleteOpen(RelocatableLog log) {
        return close(log).thenCompose(closed -> deleteFiles(closed.directory(), closed.partition(), closed.config()));
    }

    /** Leaves the files as a killed process does, except that the journal has nothing of them. */
    private CompletableFuture<SegmentedLog> close(RelocatableLog log) {
        log.deleted();
        return operations.cancel(log).thenCompose(nothing -> {
            SegmentedLog open = log.current();
            return open.retire().thenApply(closed -> open);
        });
    }

    private static CompletableFuture<Void> deleteFiles(
            LogDirWorkers directory, TopicIdPartition partition, LogConfig config) {
        long delayMs = KeptTopicName.matches(partition.topic()) ? 0 : config.fileDeleteDelayMs();
        MaintenanceTask.DeleteLog task =
                MaintenanceTask.DeleteLog.of(partition, directory.volume().pathOf(partition), delayMs);
        directory.maintenance().put(task);
        return task.done();
    }

    private synchronized void ended(String name, CompletableFuture<Void> deletion) {
        deletions.remove(name, deletion);
    }

    /** Returns the previous name of a log that is being renamed. */
    public synchronized Optional<TopicIdPartition> renamedFrom(TopicIdPartition log) {
        return Optional.ofNullable(renames.get(log)).map(Rename::from);
    }

    /** Implements {@link io.millrace.storage.KeptLogs#rename}. */
    public synchronized CompletableFuture<Void> rename(TopicIdPartition from, TopicIdPartition to) {
        Optional<LogDirectory> directory = directories.unassign(from);
        if (directory.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> nameIsFree = directories.has(to) ? delete(to) : freeName(to);
        directories.assign(to, directory.get());
        Rename earlier = renames.remove(from);
        AtomicBoolean isDeleted = earlier == null ? new AtomicBoolean() : earlier.isDeleted;
        CompletableFuture<ClosedFiles> done = close(logs.remove(from), closedFiles(earlier, directory.get()))
                .thenCombine(nameIsFree, (files, nothing) -> files)
                .thenCompose(files -> renameFiles(files.directory, from, to, isDeleted::get));
        Rename rename = new Rename(from, new CompletableFuture<>(), isDeleted);
        renames.put(to, rename);
        var _ = done.whenComplete((files, failure) -> {
            if (failure == null) {
                renamed(to, rename, directory.get(), files);
                rename.done.complete(files);
            } else {
                rename.done.completeExceptionally(failure);
            }
        });
        return freesName(from, rename.done.thenApply(files -> null));
    }

    /**
     * @param log null if it is not in use
     * @param unopened its files if it is not in use, or could not be opened
     */
    private CompletableFuture<ClosedFiles> close(
            @Nullable CompletableFuture<RelocatableLog> log, CompletableFuture<ClosedFiles> unopened) {
        if (log == null) {
            return unopened;
        }
        return log.thenApply(Optional::of)
                .exceptionally(failure -> Optional.empty())
                .thenCompose(open -> open.isEmpty()
                        ? unopened
                        : close(open.get())
                                .thenApply(closed -> new ClosedFiles(
                                        directories.at(closed.volume().path()), true)));
    }

    /** Waits for the journal of the last run, which flushes the log's files by their path. */
    private static CompletableFuture<ClosedFiles> renameFiles(
            LogDirectory directory, TopicIdPartition from, TopicIdPartition to, BooleanSupplier isDeleted) {
        var task = new MaintenanceTask.RenameLog(from, to, isDeleted, new CompletableFuture<>());
        return directory
                .whenReplayed()
                .thenCompose(nothing -> {
                    directory.workers().maintenance().put(task);
                    return task.done();
                })
                .thenApply(point -> {
                    directory.found().forget(from);
                    point.ifPresent(entry -> directory.found().renamed(to, entry));
                    return new ClosedFiles(directory, point.isPresent());
                });
    }

    /** @param assigned the directory before the log was closed. A move may have ended since */
    private synchronized void renamed(TopicIdPartition log, Rename rename, LogDirectory assigned, ClosedFiles files) {
        if (!assigned.equals(files.directory)) {
            directories.reassign(log, assigned.volume(), files.directory.volume());
        }
        if (renames.remove(log, rename) && !files.exist && !logs.containsKey(log)) {
            directories.unassign(log);
        }
    }
}
