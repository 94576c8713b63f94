package io.millrace.storage.directory;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.MaintenanceTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which log directory has a log if two of them do: after a crash during a move, or when a directory returns to
 * {@code log.dirs} whose logs were created again elsewhere.
 */
public final class LogDirResolver {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirResolver.class);

    private LogDirResolver() {}

    /**
     * Leaves each log in one directory: the one with the higher generation, but never one that was away if the other was not.
     *
     * @param returning directories that the last run did not have. Old logs there are put aside when this returns, because the
     *     next run does not know which directories were away
     */
    static void resolve(List<LogDirectory> directories, Set<Path> returning) throws IOException {
        Map<TopicIdPartition, Copy> owners = new HashMap<>();
        List<CompletableFuture<Void>> putAside = new ArrayList<>();
        for (LogDirectory directory : directories) {
            for (TopicIdPartition log : directory.volume().assigned().values()) {
                Copy copy = new Copy(log, directory);
                TopicIdPartition key =
                        UnknownTopicName.matches(log.topic()) ? log : KeptTopicName.of(log.topicId(), log.partition());
                Copy other = owners.putIfAbsent(key, copy);
                if (other != null) {
                    Copy owner = isNewer(copy, other, returning) ? copy : other;
                    Copy outdated = owner.equals(other) ? copy : other;
                    owners.put(key, owner);
                    boolean wasAway = returning.contains(outdated.directory.path());
                    putAside.add(remove(outdated.log, outdated.directory, owner.directory, wasAway));
                }
            }
        }
        try {
            CompletableFuture.allOf(putAside.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException e) {
            throw new IOException("Cannot put aside the old logs in " + returning, e);
        }
    }

    /** A log in one directory. Two copies have different names if the topic was deleted while one was offline. */
    private record Copy(TopicIdPartition log, LogDirectory directory) {
        boolean exists() {
            return directory.volume().disk().exists(directory.volume().pathOf(log));
        }

        long generation() throws IOException {
            Volume volume = directory.volume();
            return LogDirGeneration.read(volume.disk(), volume.pathOf(log)).number();
        }
    }

    private static boolean isNewer(Copy copy, Copy than, Set<Path> returning) throws IOException {
        if (copy.exists() != than.exists() && !returning.contains((copy.exists() ? copy : than).directory.path())) {
            return copy.exists();
        }
        boolean wasAway = returning.contains(copy.directory.path());
        return wasAway == returning.contains(than.directory.path()) ? copy.generation() > than.generation() : !wasAway;
    }

    private static CompletableFuture<Void> remove(
            TopicIdPartition log, LogDirectory outdated, LogDirectory owner, boolean wasAway) {
        if (wasAway) {
            LOG.warn(
                    "{} is in {}. {} was not in log.dirs for a while and has an older copy, which is kept in its"
                            + " directory '{}' until you delete it",
                    log,
                    owner.path(),
                    outdated.path(),
                    ReturnedLogs.DIRECTORY);
            return putAside(outdated, log);
        }
        LOG.info("{} has moved to {}. Deleting it from {}", log, owner.path(), outdated.path());
        Volume volume = outdated.volume();
        volume.assigned().remove(LogNames.of(log), log);
        outdated.workers().maintenance().put(MaintenanceTask.DeleteLog.of(log, volume.pathOf(log), 0));
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Removes a log from its directory, but keeps its files. Waits for the journal of the last run, which may have records of the
     * log.
     */
    public static CompletableFuture<Void> putAside(LogDirectory directory, TopicIdPartition log) {
        Volume volume = directory.volume();
        if (!volume.assigned().remove(LogNames.of(log), log)) {
            return CompletableFuture.completedFuture(null);
        }
        Path keptIn = ReturnedLogs.directoryOf(volume, log.topicId());
        MaintenanceTask.DeleteLog task = MaintenanceTask.DeleteLog.keptIn(keptIn, log, volume.pathOf(log));
        return directory.whenReplayed().thenCompose(nothing -> {
            directory.workers().maintenance().put(task);
            return task.done();
        });
    }

    /**
     * Confirms the directory of a log before the log is opened. If a crash interrupted its move away, the log stays.
     *
     * @param allOnline whether all log directories are online
     * @throws KafkaStorageException if the log may have moved to a directory that is offline
     */
    static void confirm(Volume volume, TopicIdPartition log, boolean allOnline) throws IOException {
        Path path = volume.pathOf(log);
        LogDirGeneration generation = LogDirGeneration.read(volume.disk(), path);
        if (!generation.isLeaving()) {
            return;
        }
        if (!allOnline) {
            throw new KafkaStorageException(log + " may have moved to a log directory that is offline");
        }
        generation.staying().write(volume.disk(), path);
    }
}
