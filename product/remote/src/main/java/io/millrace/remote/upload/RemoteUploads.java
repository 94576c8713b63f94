package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.remote.upload.UploadStatus.Failure;
import io.millrace.remote.upload.UploadStatus.PartitionStatus;
import io.millrace.storage.LogStore.RetentionHold;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Runs the uploads, the retention and the deletions of one broker. It must receive image changes after the replicas. Does nothing while
 * the broker leads no tiered partition and has no folder to delete. Safe for any thread.
 */
public final class RemoteUploads implements MetadataLog.ImageListener, AutoCloseable {
    private final UploadServices services;
    private final int brokerId;
    private final LeaderLog.Source replicas;
    private final Map<TopicIdPartition, PartitionUploads> partitions = new ConcurrentHashMap<>();
    private final Map<String, Sweeper> discardedFolders = new ConcurrentHashMap<>();
    private final Map<String, TopicTiering> tieringByTopic = new HashMap<>();
    private boolean isCheckScheduled;

    public RemoteUploads(UploadEnvironment environment, LeaderLog.Source replicas) {
        this.services = new UploadServices(environment);
        this.brokerId = environment.brokerId();
        this.replicas = replicas;
    }

    /** Lets sweeps delete only while the cluster owns its folder. */
    public void requireOwnership(FolderOwnership ownership) {
        services.ownership = Optional.of(ownership);
    }

    /** Lets a discarded folder be deleted although older restore points are kept, if a test says that none refers to it. */
    public void releaseFoldersWith(Predicate<String> isReleased) {
        services.isReleased = isReleased;
    }

    public void holdRetention(RetentionHold hold) {
        services.hold = hold;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (hasWork(before) || hasWork(after)) {
            services.execute(() -> update(before, after, delta));
        }
    }

    private static boolean hasWork(ClusterImage image) {
        return !image.remote().topics().isEmpty() || !image.remote().discarded().isEmpty();
    }

    private void update(ClusterImage before, ClusterImage after, ImageDelta delta) {
        services.image = after;
        Set<String> configured = new HashSet<>(delta.reconfiguredTopics());
        if (delta.affectsAllTopics()) {
            configured.addAll(after.topics().keySet());
        }
        configured.forEach(tieringByTopic::remove);
        Set<String> names = new HashSet<>(configured);
        names.addAll(delta.topics());
        Set<PartitionUploads> toCheck = new LinkedHashSet<>();
        for (String name : names) {
            Set<Integer> indexes =
                    configured.contains(name) ? null : delta.partitions().get(name);
            for (ClusterImage image : new ClusterImage[] {before, after}) {
                TopicImage topic = image.topics().get(name);
                if (topic != null && image.remote().topics().containsKey(topic.id())) {
                    for (int index : indexes == null ? allIndexes(topic) : indexes) {
                        update(new TopicIdPartition(topic.id(), index, name)).ifPresent(toCheck::add);
                    }
                }
            }
        }
        toCheck.forEach(PartitionUploads::check);
        scheduleCheck();
    }

    private static Collection<Integer> allIndexes(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size()).boxed().toList();
    }

    /** Returns the uploads of the partition if this broker leads it. */
    private Optional<PartitionUploads> update(TopicIdPartition id) {
        Optional<LedPartition> led = LedPartition.find(services.image, brokerId, id);
        PartitionUploads present = partitions.get(id);
        if (present != null && !led.equals(Optional.of(present.partition()))) {
            partitions.remove(id);
            present.stop();
        }
        return led.map(partition -> partitions.computeIfAbsent(
                id, _ -> new PartitionUploads(services, partition, replicas, () -> tiering(id.topic()))));
    }

    private TopicTiering tiering(String topic) {
        return tieringByTopic.computeIfAbsent(
                topic, _ -> TopicTiering.of(services.environment.config().topicValues(services.image, topic)));
    }

    private void scheduleCheck() {
        if (!isCheckScheduled
                && (!partitions.isEmpty()
                        || !discardedFolders.isEmpty()
                        || !services.image.remote().discarded().isEmpty())) {
            isCheckScheduled = true;
            services.schedule(services.settings().taskIntervalMs(), this::checkAll);
        }
    }

    /**
     * Finds what no change reports: the passing of time, and segments that were sealed without a new record. With thousands of partitions, those
     * that wait for nothing are checked less often.
     */
    private void checkAll() {
        isCheckScheduled = false;
        scheduleCheck();
        for (TopicIdPartition id : services.waiting.nextRound(
                services.environment.clock().millis(), () -> List.copyOf(partitions.keySet()))) {
            PartitionUploads uploads = partitions.get(id);
            if (uploads != null) {
                uploads.check();
            }
        }
        Map<String, Long> folders = services.image.isLowestActiveBroker(brokerId)
                ? services.image.remote().discarded()
                : Map.of();
        discardedFolders.keySet().retainAll(folders.keySet());
        folders.forEach((folder, version) -> discardedFolders
                .computeIfAbsent(folder, _ -> new Sweeper(services, folder))
                .sweepIfDue(new Sweep.OfFolder(folder, version)));
    }

    public UploadStatus status() {
        Map<TopicIdPartition, PartitionStatus> statuses = new HashMap<>();
        partitions.forEach((id, uploads) -> statuses.put(id, uploads.status()));
        Failure lastFailure = null;
        for (PartitionStatus status : statuses.values()) {
            lastFailure = Failure.later(lastFailure, status.failure());
        }
        for (Sweeper sweeper : discardedFolders.values()) {
            lastFailure = Failure.later(lastFailure, sweeper.failure());
        }
        return new UploadStatus(
                services.uploadedBytes.get(),
                services.uploadedSegments.get(),
                services.uploadFailures.count(),
                services.deletedObjects.get(),
                services.deleteFailures.count(),
                services.quota.waitedMs(),
                Map.copyOf(statuses),
                lastFailure);
    }

    /** Ends all work. Does not wait for the store. */
    @Override
    public void close() {
        services.close();
    }
}
