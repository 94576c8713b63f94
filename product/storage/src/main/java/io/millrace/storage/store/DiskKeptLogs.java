package io.millrace.storage.store;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.KeptLogs;
import io.millrace.storage.directory.LogDirDescription;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The kept logs in the directories of a store, and the space that these directories need. */
record DiskKeptLogs(OpenLogDirs directories, OpenLogs logs) implements KeptLogs {
    private static final Logger LOG = LoggerFactory.getLogger(DiskKeptLogs.class);
    private static final long MIN_HEADROOM_BYTES = 512L << 20;
    private static final long MAX_HEADROOM_BYTES = 5L << 30;

    @Override
    public CompletableFuture<Void> rename(TopicIdPartition from, TopicIdPartition to) {
        return logs.rename(from, to);
    }

    @Override
    public Map<TopicIdPartition, Long> sizes(Path directory) {
        Volume volume = directories.at(directory).volume();
        return volume.assigned().values().stream()
                .filter(log -> KeptTopicName.matches(log.topic()))
                .collect(Collectors.toMap(log -> log, log -> size(volume, log)));
    }

    /** A log still has its old name on the disk while its rename waits, as it does on a full volume. */
    private long size(Volume volume, TopicIdPartition log) {
        long bytes = logs.renamedFrom(log)
                .map(old -> LogDirDescription.sizeOnDisk(volume, old))
                .orElse(0L);
        return bytes > 0 ? bytes : LogDirDescription.sizeOnDisk(volume, log);
    }

    @Override
    public Map<Uuid, Long> topicSizes() {
        Map<Uuid, Long> sizes = new HashMap<>();
        online().forEach(volume ->
                sizes(volume.path()).forEach((log, bytes) -> sizes.merge(log.topicId(), bytes, Long::sum)));
        return sizes;
    }

    @Override
    public Map<TopicIdPartition, Long> unknownSizes() {
        Map<TopicIdPartition, Long> sizes = new HashMap<>();
        online().forEach(volume -> volume.assigned().values().stream()
                .filter(log -> UnknownTopicName.matches(log.topic()))
                .forEach(log -> sizes.put(log, size(volume, log))));
        return sizes;
    }

    @Override
    public List<Path> returned() throws IOException {
        List<Path> all = new ArrayList<>();
        for (Volume volume : online()) {
            all.addAll(ReturnedLogs.list(volume));
        }
        return all;
    }

    @Override
    public Map<Path, Long> neededBytes() {
        Map<Path, Long> needed = new HashMap<>();
        for (Volume volume : online()) {
            try {
                long total = volume.disk().totalBytes(volume.path());
                long wanted = Volume.reserveBytes(volume.config(), total) + headroomBytes(total);
                long missing = wanted - volume.disk().usableBytes(volume.path());
                if (missing > 0
                        && !directories
                                .at(volume.path())
                                .workers()
                                .maintenance()
                                .isFreeingSpace()) {
                    needed.put(volume.path(), missing);
                }
            } catch (IOException e) {
                LOG.debug("Cannot read the free space of the volume of {}", volume.path(), e);
            }
        }
        return needed;
    }

    /** Room above the reserve for the appends that arrive while kept logs are freed. */
    private static long headroomBytes(long totalBytes) {
        return Math.clamp(totalBytes / 20, Math.min(totalBytes / 4, MIN_HEADROOM_BYTES), MAX_HEADROOM_BYTES);
    }

    private List<Volume> online() {
        return directories.all().stream()
                .map(LogDirectory::volume)
                .filter(Volume::isOnline)
                .toList();
    }
}
