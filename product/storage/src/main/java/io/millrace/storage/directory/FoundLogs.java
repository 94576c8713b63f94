package io.millrace.storage.directory;

import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.flush.JournalReplay;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import io.millrace.storage.recovery.LogTruncationFiles;
import io.millrace.storage.recovery.ReturnedRecords;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs that a log directory has when it is opened, according to its checkpoint and the names in it. Filled by the thread that
 * opens the directory, then safe for any thread.
 */
public final class FoundLogs implements JournalReplay.Logs {
    private static final Logger LOG = LoggerFactory.getLogger(FoundLogs.class);

    private final Volume volume;
    private final Disk disk;
    private final Map<TopicIdPartition, Checkpoint.Point> points;
    private boolean outdated;
    private final Map<TopicIdPartition, Path> futureLogs = new ConcurrentHashMap<>();
    private final Map<String, Uuid> newTopicIds = new HashMap<>();
    private final List<Path> deleted = new ArrayList<>();

    /** Reads the checkpoint, completes the truncations that a crash interrupted, and assigns the logs to the volume. */
    FoundLogs(Volume volume) throws IOException {
        this.volume = volume;
        this.disk = volume.disk();
        this.points = new ConcurrentHashMap<>(volume.checkpointFile().read(disk));
        LogTruncationFiles.recover(volume, points);
        this.outdated = points.keySet().removeAll(deletedLogs()) && !saveCheckpoint();
        assignLogs();
        forgetCompactionOfDeletedLogs();
    }

    /**
     * Removes the entry of a renamed log's other name from the disk, before a new log can take that name. Returns false
     * if the volume is full.
     */
    private boolean saveCheckpoint() throws IOException {
        try {
            volume.checkpointFile().writeNextGeneration(disk, points);
            return true;
        } catch (IOException e) {
            if (!DiskFault.isDiskFull(e)) {
                throw e;
            }
            return false;
        }
    }

    /** The last run may have ended between the deletion of a log and that of its entry. */
    private void forgetCompactionOfDeletedLogs() throws IOException {
        volume.cleanedOffsets().retain(volume.assigned().values());
        try {
            volume.cleanedOffsets().save();
        } catch (IOException e) {
            if (!DiskFault.isDiskFull(e)) {
                throw e;
            }
            LOG.debug("{} is full. The maintenance thread saves the progress of compaction later", volume.path(), e);
        }
    }

    /** Returns logs that were deleted after the checkpoint was written, as on a full volume. Other logs may use their names now. */
    private List<TopicIdPartition> deletedLogs() throws IOException {
        Set<String> names =
                disk.list(volume.topics()).stream().map(LogNames::withoutNumber).collect(Collectors.toSet());
        Set<String> deletedPrefixes = new HashSet<>();
        for (String name : names) {
            LogNames.prefixOfDeleted(name).ifPresent(deletedPrefixes::add);
        }
        Set<TopicPartition> moving = Stream.concat(names.stream(), deletedPrefixes.stream())
                .filter(LogNames::isFutureLog)
                .flatMap(name -> LogNames.partition(name).stream())
                .collect(Collectors.toSet());

        Set<TopicIdPartition> renamed = renamedLogs();
        Map<Uuid, Boolean> currentTopics = new HashMap<>();
        List<TopicIdPartition> logs = new ArrayList<>();
        for (TopicIdPartition log : points.keySet()) {
            String name = LogNames.of(log);
            boolean mayBeDeleted = deletedPrefixes.contains(LogNames.deletedPrefix(name));
            boolean isCurrent = currentTopics.computeIfAbsent(log.topicId(), _ -> isInMetadata(log));
            if (names.contains(name) && hasSuccessor(log, isCurrent)) {
                logs.add(log);
            } else if (mayBeDeleted
                    ? !names.contains(name) || !isOwner(log)
                    : !names.contains(name) && !isLost(log, moving, renamed)) {
                logs.add(log);
            }
        }
        return logs;
    }

    /**
     * Whether an entry is outdated, and a later topic with the same name owns its directory. To keep startup fast, this reads no file for
     * a topic that the metadata has, unless an older release has written the entry.
     */
    private boolean hasSuccessor(TopicIdPartition log, boolean isCurrent) throws IOException {
        boolean mayBeOutdated = volume.checkpointFile().mayBeOutdated();
        return (mayBeOutdated || !isCurrent)
                && ReturnedLogs.otherTopic(volume, log, volume.pathOf(log))
                        .filter(id -> mayBeOutdated || isInMetadata(new TopicIdPartition(id, log.topicPartition())))
                        .isPresent();
    }

    private boolean isInMetadata(TopicIdPartition log) {
        return volume.config().configs().apply(log).isPresent();
    }

    /** Whether an entry without a directory had records, and neither a move nor a rename explains it.  */
    private boolean isLost(TopicIdPartition log, Set<TopicPartition> moving, Set<TopicIdPartition> renamed) {
        return point(log).lostBehind(0).offset() > 0
                && !moving.contains(log.topicPartition())
                && !renamed.contains(log);
    }

    /** Returns both names of the logs whose rename was interrupted. Their entries are equal, and one name is not that of a topic. */
    private Set<TopicIdPartition> renamedLogs() {
        Map<Integer, Map<Checkpoint.Point, List<TopicIdPartition>>> setAside = points.keySet().stream()
                .filter(log -> log.topic().contains("~"))
                .collect(Collectors.groupingBy(TopicIdPartition::partition, Collectors.groupingBy(this::point)));
        Set<TopicIdPartition> renamed = new HashSet<>();
        points.forEach((log, point) -> {
            if (setAside.containsKey(log.partition())) {
                setAside.get(log.partition()).getOrDefault(point, List.of()).stream()
                        .filter(other -> !other.equals(log))
                        .forEach(other -> renamed.addAll(List.of(log, other)));
            }
        });
        return renamed;
    }

    private boolean isOwner(TopicIdPartition log) throws IOException {
        return PartitionMetadata.read(disk, volume.pathOf(log)).equals(Optional.of(log.topicId()));
    }

    Map<TopicIdPartition, Checkpoint.Point> points() {
        return points;
    }

    /** Whether the checkpoint on disk still has entries of deleted logs, or lacks the offsets from the journal. */
    boolean isOutdated() {
        return outdated;
    }

    /** Returns the checkpoint's entry of a log. */
    public Checkpoint.Point point(TopicIdPartition log) {
        return points.getOrDefault(log, Checkpoint.NOTHING_KNOWN);
    }

    /** Records the checkpoint's entry of a log that was renamed to this name. */
    void renamed(TopicIdPartition log, Checkpoint.Point point) {
        points.put(log, point);
    }

    /** Forgets a log that was renamed or deleted. */
    void forget(TopicIdPartition log) {
        points.remove(log);
    }

    @Override
    public boolean hasReturnedRecords(TopicIdPartition log) throws IOException {
        Path path = volume.pathOf(log);
        return new ReturnedRecords(disk, path, SegmentName.offsetsOf(disk.list(path), SegmentName.LOG), point(log))
                .areWholeDirectory();
    }

    @Override
    public long settledTo(TopicIdPartition log) {
        return Math.max(
                point(log).recoveryPoint().offset(), volume.cleanedOffsets().changedTo(log));
    }

    @Override
    public long settledSegment(TopicIdPartition log) {
        return point(log).recoveryPoint().segmentBaseOffset();
    }

    @Override
    public void journaled(TopicIdPartition log, long endOffset) {
        Checkpoint.Point point = point(log);
        points.put(log, point.expecting(point.expected().atLeast(endOffset)));
        outdated = true;
    }

    private void assignLogs() throws IOException {
        Map<String, TopicIdPartition> known = new HashMap<>();
        points.keySet().forEach(log -> known.put(LogNames.of(log), log));
        List<String> names = disk.list(volume.topics());
        findFutureLogs(names, known);
        for (String name : names) {
            TopicIdPartition log = known.get(LogNames.withoutNumber(name));
            if (LogNames.isDeleted(name)) {
                deleted.add(volume.topics().resolve(name));
            } else if (log != null) {
                assign(name, log);
            } else if (!LogNames.isFutureLog(name)) {
                findOwner(name).ifPresent(owner -> assign(name, owner));
            }
        }
        known.forEach(volume.assigned()::putIfAbsent); // the disk has lost their directories
    }

    private void assign(String name, TopicIdPartition log) {
        Path path = volume.pathOf(log);
        if (path.endsWith(name)) {
            volume.assigned().put(LogNames.of(log), log);
        } else {
            LOG.warn("Ignoring {}, because {} has the same partition", path.resolveSibling(name), path);
        }
    }

    /**
     * Finds the future logs of moves. The checkpoint's entry of such a partition may describe the future log, so it is not used.
     */
    private void findFutureLogs(List<String> names, Map<String, TopicIdPartition> known) throws IOException {
        for (String name : names) {
            Optional<TopicIdPartition> owner = LogNames.isFutureLog(name) ? findOwner(name) : Optional.empty();
            if (owner.isPresent()) {
                Path other = futureLogs.put(owner.get(), volume.topics().resolve(name));
                if (other != null) {
                    delete(other);
                }
                known.remove(LogNames.of(owner.get()), owner.get());
            }
        }
    }

    /**
     * Reads which partition a directory belongs to. Without a topic id it is kept as an unknown log, unless it is empty or
     * a copy.
     */
    private Optional<TopicIdPartition> findOwner(String name) throws IOException {
        Path path = volume.topics().resolve(name);
        Optional<TopicPartition> partition = LogNames.partition(name);
        if (partition.isEmpty()) {
            LOG.warn("Ignoring {}, which is not a log", path);
            return Optional.empty();
        }
        Optional<Uuid> id = PartitionMetadata.read(disk, path);
        if (id.isEmpty() && !LogNames.isFutureLog(name) && hasRecords(path)) {
            keepAsUnknown(path, partition.get());
        } else if (id.isEmpty()) {
            LOG.warn("Deleting {}, which has no topic id: the broker stopped before the first flush", path);
            delete(path);
        }
        return id.map(topicId -> new TopicIdPartition(topicId, partition.get()));
    }

    private boolean hasRecords(Path log) throws IOException {
        for (String name : disk.isDirectory(log) ? disk.list(log) : List.<String>of()) {
            if (name.endsWith(SegmentName.LOG) && disk.size(log.resolve(name)) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Renames a log, which needs no space. Its new name has a new topic id, which its file gets when the log is opened. */
    private void keepAsUnknown(Path path, TopicPartition partition) throws IOException {
        Uuid id = newTopicIds.computeIfAbsent(partition.topic(), _ -> Uuid.randomUuid());
        TopicIdPartition unknown = UnknownTopicName.of(
                new TopicIdPartition(id, partition), UnknownTopicName.formerName(partition.topic()));
        LOG.warn(
                "{} has records, but no valid {}. It is kept as an unknown log. See: millrace topic unknown",
                path,
                PartitionMetadata.NAME);
        disk.rename(path, volume.pathOf(unknown));
        disk.syncDirectory(volume.topics());
        volume.releasePath(path);
        volume.assigned().put(LogNames.of(unknown), unknown);
    }

    private void delete(Path log) throws IOException {
        Path renamed = volume.newDeletedPath(log);
        disk.rename(log, renamed);
        deleted.add(renamed);
    }

    /** Returns the renamed directories of deleted logs, which still have to be deleted. */
    List<Path> deleted() {
        return deleted;
    }

    /** Returns the partitions with a future log here that the last run of the broker did not complete. */
    public Set<TopicIdPartition> futureLogs() {
        return Set.copyOf(futureLogs.keySet());
    }

    /** Returns the path of a future log to the one caller that continues or deletes it. Null without one. */
    @Nullable
    public Path takeFutureLog(TopicIdPartition partition) {
        return futureLogs.remove(partition);
    }
}
