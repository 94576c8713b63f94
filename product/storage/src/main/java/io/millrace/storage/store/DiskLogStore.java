package io.millrace.storage.store;

import io.millrace.storage.AlterLogDirs;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.FlushTimes;
import io.millrace.storage.KeptLogs;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.compact.LogCleaner;
import io.millrace.storage.damage.CheckRunner;
import io.millrace.storage.directory.LogDirDescription;
import io.millrace.storage.directory.LogDirResolver;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogPlacement;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.Volume;
import io.millrace.storage.move.LogDirMove;
import io.millrace.storage.move.LogDirMoves;
import io.millrace.storage.move.LogDirRequests;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.repair.LogRepairer;
import io.millrace.storage.retention.RetentionSweep;
import io.millrace.storage.work.BackgroundRate;
import io.millrace.storage.work.Workers;
import io.millrace.system.BrokerClock;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;

/** A log store over one or more log directories. Connects the parts of the store, and runs their periodic work. */
public final class DiskLogStore implements LogStore {
    private static final long FULL_RETENTION_INTERVAL_MS = 5_000;
    private static final long TICK_MS = 1_000;
    private static final long CLEANER_TICK_MS = 500;

    private final LogStoreConfig config;
    private final Workers workers;
    private final OpenFiles openFiles;
    private final OpenLogDirs directories;
    private final OpenLogs logs;
    private final LogDirMoves moves;
    private final LogDirRequests requests;
    private final RetentionSweep retention;
    private final BackgroundRate background = new BackgroundRate();
    private final LogCleaner cleaner;
    private final LogSweep sweep;
    private final CheckRunner checker;
    private volatile Consumer<Path> onOffline = path -> {};

    private DiskLogStore(LogStoreConfig config, Workers workers, OpenFiles openFiles, OpenLogDirs directories) {
        this.config = config;
        this.workers = workers;
        this.openFiles = openFiles;
        this.directories = directories;
        LogPlacement placement = new LogPlacement(directories.all());
        this.moves = new LogDirMoves(directories, config, workers);
        this.logs = new OpenLogs(directories, placement, moves, config.configs(), workers.blocking());
        this.requests = new LogDirRequests(config, directories, placement, logs, moves);
        this.retention = new RetentionSweep(directories, logs, config);
        this.cleaner = new LogCleaner(
                config.cleaner(),
                logs::partitions,
                id -> Optional.ofNullable(logs.get(id)).map(RelocatableLog::current),
                workers,
                background,
                config.clock());
        this.sweep = new LogSweep(logs, config, retention);
        this.checker = new CheckRunner(directories, logs, config, workers.blocking());
        directories.all().forEach(directory -> directory.volume().reportDamageTo(checker));
    }

    /** As {@link LogDirectories#open(LogStoreConfig, PreviousLogDirs)}, with the caller's disk and threads. */
    public static DiskLogStore open(LogStoreConfig config, Disk disk, Workers workers, PreviousLogDirs previous)
            throws IOException {
        OpenFiles openFiles = new OpenFiles(disk, config.openFiles().keptMax());
        OpenLogDirs directories;
        try {
            directories = OpenLogDirs.open(config, openFiles, workers, previous);
        } catch (IOException | RuntimeException e) {
            workers.close();
            throw e;
        }
        DiskLogStore store = new DiskLogStore(config, workers, openFiles, directories);
        directories.onFailure(store::directoryFailed);
        workers.repeat(TICK_MS, store::tick);
        workers.repeat(CLEANER_TICK_MS, store.cleaner::cleanIfDue);
        workers.repeat(config.checkpointIntervalMs(), store::checkpoint);
        workers.repeat(config.retentionCheckIntervalMs(), store::applyRetention);
        workers.repeat(FULL_RETENTION_INTERVAL_MS, store::applyRetentionIfFull);
        return store;
    }

    private void directoryFailed(LogDirectory directory, Throwable cause) {
        for (SegmentedLog log : logs.all()) {
            if (log.volume().equals(directory.volume())) {
                log.state().fail(cause);
            }
        }
        moves.directoryFailed();
        onOffline.accept(directory.path());
    }

    @Override
    public BrokerClock clock() {
        return config.clock();
    }

    @Override
    public CompletableFuture<PartitionLog> open(TopicIdPartition partition, LogConfig logConfig) {
        return logs.open(partition, logConfig).thenApply(opened -> opened);
    }

    @Override
    public Optional<PartitionLog> opened(TopicIdPartition partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    @Override
    public CompletableFuture<Void> delete(TopicIdPartition partition) {
        return logs.delete(partition);
    }

    @Override
    public CompletableFuture<Void> putAside(TopicIdPartition partition) {
        return directories
                .directoryOf(partition)
                .map(directory -> LogDirResolver.putAside(directory, partition))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    @Override
    public Set<TopicIdPartition> stored() {
        Set<TopicIdPartition> stored = new HashSet<>();
        for (LogDirectory directory : directories.all()) {
            for (TopicIdPartition partition : directory.volume().assigned().values()) {
                RelocatableLog log = logs.get(partition);
                if (log == null || !log.current().state().segments().isEmpty()) {
                    stored.add(partition);
                }
            }
        }
        return stored;
    }

    @Override
    public List<Directory> directories() {
        List<Directory> described = new ArrayList<>();
        for (LogDirectory directory : directories.all()) {
            Volume volume = directory.volume();
            described.add(LogDirDescription.of(volume, logs::get, moves.futureLogsIn(volume)));
        }
        directories
                .unopened()
                .forEach(path -> described.add(new Directory(path, false, Map.of(), Map.of(), -1, -1, false)));
        return described;
    }

    @Override
    public KeptLogs kept() {
        return new DiskKeptLogs(directories, logs);
    }

    @Override
    public AlterLogDirs moves() {
        return requests;
    }

    @Override
    public long readInBackground(long bytes) {
        return background.take(bytes, System.nanoTime());
    }

    @Override
    public Map<Path, FlushTimes> flushTimes() {
        return directories.all().stream()
                .map(LogDirectory::volume)
                .collect(Collectors.toMap(Volume::path, Volume::flushTimes));
    }

    @Override
    public LogChecks checks() {
        return checker;
    }

    @Override
    public LogRepairs repairs() {
        return new LogRepairer(logs, checker, cleaner);
    }

    @Override
    public long corruptBatches() {
        return checker.foundRanges();
    }

    @Override
    public boolean isOffline(TopicIdPartition partition) {
        return directories.isOffline(partition);
    }

    @Override
    public boolean hasFullDirectory() {
        for (LogDirectory directory : directories.all()) {
            if (directory.volume().isShortOfSpace() && directory.isOnline()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isOutOfSpace(TopicIdPartition partition) {
        return hasFullDirectory()
                && directories
                        .directoryOf(partition)
                        .filter(directory -> directory.volume().isOutOfSpace())
                        .isPresent();
    }

    @Override
    public void onOffline(Consumer<Path> listener) {
        onOffline = listener;
        directories.unopened().forEach(listener);
        directories.all().stream()
                .filter(directory -> !directory.isOnline())
                .forEach(directory -> listener.accept(directory.path()));
    }

    @Override
    public void reconfigure(CleanerConfig changed) {
        cleaner.reconfigure(changed);
        workers.blocking().execute(cleaner::applyConfig);
    }

    @Override
    public void expireProducersAfter(long idleMs) {
        directories.all().forEach(directory -> directory.volume().expireProducersAfter(idleMs));
    }

    /** Checks the free space, deletes files that are due, and continues journals, moves, checks and the {@link LogSweep}. */
    public void tick() {
        for (LogDirectory directory : directories.all()) {
            directory.volume().checkSpace();
            directory.workers().maintenance().deleteDue();
            directory.workers().flusher().tick();
        }
        directories.all().stream()
                .map(directory -> directory.volume().totals())
                .reduce(BackgroundRate.Totals::plus)
                .ifPresent(background::update);
        requests.continueMoves();
        moves.wakeAll();
        checker.tick();
        sweep.tick();
    }

    /** Passes all changed logs to the next checkpoint of their directories, and closes files above the limit. */
    public void checkpoint() {
        for (LogDirectory directory : directories.all()) {
            directory.workers().openWriters().closeAllExcess();
            List<SegmentedLog> changed = directory.isOnline() ? takeChanged(directory.volume()) : List.of();
            if (!changed.isEmpty()) {
                var _ = CompletableFuture.allOf(changed.stream()
                                .map(log -> log.checkpoint(config.checkpointBytes()))
                                .toArray(CompletableFuture<?>[]::new))
                        .thenRun(directory.workers().maintenance()::startRound);
                retention.changed(changed);
                changed.forEach(cleaner::changed);
            }
        }
    }

    private List<SegmentedLog> takeChanged(Volume volume) {
        List<SegmentedLog> changed = new ArrayList<>();
        List<LogState> notInUse = new ArrayList<>();
        for (int left = volume.changedLogs().size(); left > 0; left--) {
            LogState state = volume.changedLogs().poll();
            if (state == null || state.refusal() != null) {
                continue;
            }
            state.takeChanges();
            RelocatableLog open = logs.get(state.partition());
            SegmentedLog log = open == null ? null : open.current();
            if (log == null || !log.state().equals(state)) {
                notInUse.add(state); // it is being opened, or is the copy of a move
            } else if (!state.segments().isEmpty()) {
                changed.add(log);
            }
        }
        notInUse.forEach(LogState::changed);
        return changed;
    }

    @Override
    public void reconfigured(TopicIdPartition closedLog) {
        retention.reconfigured(closedLog);
    }

    @Override
    public void guardEvictions(EvictionGuard guard) {
        retention.guardEvictions(guard);
    }

    @Override
    public void holdRetention(RetentionHold hold) {
        retention.holdRetention(hold);
    }

    /** Deletes what is past its retention, unless the last call is still at work. */
    public void applyRetention() {
        retention.run();
    }

    /** An operator who shortens a retention to free a full volume cannot wait for log.retention.check.interval.ms. */
    private void applyRetentionIfFull() {
        if (directories.all().stream().anyMatch(directory -> directory.volume().isShortOfSpace())) {
            applyRetention();
        }
    }

    /** Lets the cleaner look for logs to compact. */
    public void clean() {
        cleaner.clean();
    }

    @Override
    public List<TopicIdPartition> uncleanable() {
        return cleaner.uncleanable();
    }

    /** Number of files that are open for readers. */
    int openFileCount() {
        return openFiles.count();
    }

    /** Number of files that are open for appends. */
    int openWriterCount() {
        return directories.all().stream()
                .mapToInt(directory -> directory.workers().openWriters().count())
                .sum();
    }

    @Override
    public void close() {
        workers.close();
        checker.stop();
        List<LogDirMove> stopped = moves.stop();
        cleaner.stop();
        directories.all().forEach(LogDirectory::stopAppending);
        forEachOnlineLog(SegmentedLog::finish);
        directories.all().forEach(LogDirectory::stopFlushing);
        forEachOnlineLog(SegmentedLog::finishFlushed);
        LogDirMoves.closeFiles(stopped);
        directories.all().forEach(LogDirectory::stopMaintenance);
        workers.awaitTasks(); // a truncation may be opening its log again
        checker.close();
        Set<TopicIdPartition> stored = stored();
        directories.all().forEach(directory -> directory.close(stored));
        openFiles.close();
    }

    private void forEachOnlineLog(IoConsumer<SegmentedLog> step) {
        for (SegmentedLog log : logs.all()) {
            try {
                if (log.volume().isOnline()) {
                    step.accept(log);
                }
            } catch (IOException e) {
                log.volume().failed(e);
            }
        }
    }
}
