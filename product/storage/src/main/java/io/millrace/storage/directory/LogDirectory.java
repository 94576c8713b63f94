package io.millrace.storage.directory;

import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.append.Appender;
import io.millrace.storage.append.LogDirWorkers;
import io.millrace.storage.append.OpenWriters;
import io.millrace.storage.cache.CacheAllowance;
import io.millrace.storage.disk.DirectoryCreation;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.flush.Flusher;
import io.millrace.storage.flush.JournalReplay;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.LogMaintenance;
import io.millrace.storage.work.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open log directory: its lock, the logs found in it, and the workers that append, flush and maintain its logs. */
public final class LogDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private final Volume volume;
    private final AutoCloseable lock;
    private final RunFile run;
    private final FoundLogs found;
    private final LogDirWorkers workers;
    private final CompletableFuture<Void> replayed = new CompletableFuture<>();

    private LogDirectory(Volume volume, AutoCloseable lock, RunFile run, Workers threads) throws IOException {
        this.volume = volume;
        this.lock = lock;
        this.run = run;
        this.found = new FoundLogs(volume);
        JournalReplay replay = new JournalReplay(volume, found);
        replay.run();
        volume.helpers().execute(() -> finish(replay));
        Flusher flusher = new Flusher(volume, replay.generation(), replayed, threads);
        Appender appender = new Appender(volume, flusher.worker(), threads);
        LogMaintenance maintenance = new LogMaintenance(volume, found.points(), found.isOutdated(), threads);
        found.deleted().forEach(maintenance::deleteRenamed);
        OpenWriters openWriters = new OpenWriters(volume.config().openFiles().forAppendsMax());
        this.workers = new LogDirWorkers(
                volume, appender, openWriters, flusher, maintenance, new CacheAllowance(volume.steadyMs()));
    }

    /** Locks and opens a directory, and creates it if it does not exist. */
    static LogDirectory open(Path path, OpenFiles openFiles, LogStoreConfig config, Workers threads)
            throws IOException {
        Disk disk = openFiles.disk();
        if (!disk.exists(path.resolve(Volume.TOPICS))) { // else the directory's own name is durable
            DirectoryCreation.create(disk, path);
        }
        AutoCloseable lock = disk.lock(path.resolve(LogStore.LOCK_FILE));
        try {
            RunFile run = RunFile.begin(disk, path, config.clock().millis());
            Volume volume = new Volume(path, openFiles, config, threads.blocking());
            return new LogDirectory(volume, lock, run, threads);
        } catch (IOException | RuntimeException e) {
            close(lock);
            throw e;
        }
    }

    private void finish(JournalReplay replay) {
        try {
            replay.finish();
            replayed.complete(null);
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
            replayed.completeExceptionally(volume.offline());
        }
    }

    /** See {@link Flusher#whenReplayed}. */
    CompletableFuture<Void> whenReplayed() {
        return replayed;
    }

    public Volume volume() {
        return volume;
    }

    public Path path() {
        return volume.path();
    }

    public boolean isOnline() {
        return volume.isOnline();
    }

    /** What the directory contained when it was opened. */
    public FoundLogs found() {
        return found;
    }

    public LogDirWorkers workers() {
        return workers;
    }

    /** Stops the threads and releases the lock, without changing the logs: another directory could not be opened. */
    void abandon() {
        stopAppending();
        stopFlushing();
        stopMaintenance();
        close(lock);
    }

    /** Stops the appender after it has processed everything queued before. */
    public void stopAppending() {
        workers.appender().stop();
    }

    /** Stops the flusher after it has flushed everything requested before. */
    public void stopFlushing() {
        workers.flusher().stop();
    }

    /** Stops the maintenance thread after it has done everything queued before. */
    public void stopMaintenance() {
        workers.maintenance().stop();
    }

    /**
     * Notes the clean stop, and releases the lock.
     *
     * @param stored the logs of all directories that have files
     */
    public void close(Set<TopicIdPartition> stored) {
        try {
            if (isOnline()) {
                run.stop(stored.stream().filter(volume::has).map(volume::pathOf).toList(), volume.nowMs());
            }
        } catch (IOException e) {
            LOG.warn("Cannot list the files of {}. Copy it only to an empty directory, or with deletions", path(), e);
        }
        close(lock);
    }

    private static void close(AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception e) {
            LOG.warn("Cannot release the lock of a log directory", e);
        }
    }
}
