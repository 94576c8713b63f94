package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.remote.read.TieredReads;
import io.millrace.replication.follower.RecordKeeper;
import io.millrace.replication.partition.CopyRole;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionServices;
import io.millrace.storage.LogStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds every partition that the cluster image assigns to this broker. Any thread may look partitions up; only the
 * metadata log's thread calls {@link #changed}. Opens no logs: a log is opened at its first use.
 */
public final class Replicas implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    private final int brokerId;
    private final LogStore logs;
    private final TopicSettingsSource settingsSource;
    private final DeletedTopicLogs deletedTopicLogs;
    private final UnknownLogs unknownLogs;
    private final ConflictingRecords keeper;
    private final Map<String, TopicReplicas> byName = new ConcurrentHashMap<>();
    private final Map<Uuid, TopicReplicas> byId = new ConcurrentHashMap<>();
    private volatile ClusterImage latest = ClusterImage.EMPTY;
    private volatile long fetchVersion;
    private volatile TieredReads reads = new TieredReads();
    private volatile Runnable onFullDirectory = () -> {};
    private volatile @Nullable PartitionServices services;

    public Replicas(int brokerId, LogStore logs, TopicSettingsSource settingsSource) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.settingsSource = settingsSource;
        this.deletedTopicLogs = new DeletedTopicLogs(brokerId, logs);
        this.unknownLogs = new UnknownLogs(logs, deletedTopicLogs);
        this.keeper = new ConflictingRecords(brokerId, logs, unknownLogs, () -> latest);
    }

    public UnknownLogs unknownLogs() {
        return unknownLogs;
    }

    RecordKeeper keeper() {
        return keeper;
    }

    /** Connects all partitions to the rest of the broker, and new ones before requests can find them. For the metadata log's thread. */
    void attach(PartitionServices attached) {
        if (services == null) {
            services = attached;
            partitions().forEach(partition -> partition.attach(attached));
        }
    }

    public int brokerId() {
        return brokerId;
    }

    /** Reads the logs of these replicas for clients, including their remote records. */
    public TieredReads reads() {
        return reads;
    }

    /** Gives the replicas access to an object store. To be called before anything uses {@link #reads}. */
    public void readWith(TieredReads tiered) {
        reads = tiered;
    }

    /** Sets what is called when a follower has records for a full log directory. It must not block. */
    public void onFullDirectory(Runnable listener) {
        onFullDirectory = listener;
    }

    void foundFullDirectory() {
        onFullDirectory.run();
    }

    /** Null if the topic does not exist (UNKNOWN_TOPIC_OR_PARTITION). */
    public @Nullable TopicReplicas topic(String name) {
        return byName.get(name);
    }

    /** Null if the topic does not exist (UNKNOWN_TOPIC_ID). */
    public @Nullable TopicReplicas topic(Uuid id) {
        return byId.get(id);
    }

    /** Null if this broker does not host the partition. */
    public @Nullable Partition partition(String topic, int index) {
        TopicReplicas replicas = byName.get(topic);
        return replicas == null ? null : replicas.partition(index);
    }

    /** All partitions of this broker. */
    public Stream<Partition> partitions() {
        return byId.values().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .boxed()
                        .flatMap(index -> Stream.ofNullable(topic.partition(index))));
    }

    /** Whether this broker hosts the partition, and its log directory is offline. Takes a {@link KeptTopicName} too. */
    public boolean isOffline(String topic, int index) {
        if (KeptTopicName.matches(topic)) {
            return logs.isOffline(KeptTopicName.of(KeptTopicName.topicId(topic), index));
        }
        Partition partition = partition(topic, index);
        return partition != null && partition.isOffline();
    }

    /** Creates, updates and deletes partitions to match the new image. */
    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        latest = after;
        List<TopicIdPartition> stopped = new ArrayList<>();
        for (String name : delta.topics()) {
            TopicImage previous = before.topics().get(name);
            if (previous != null && !exists(previous, after)) {
                stop(previous, stopped);
            } else if (previous != null) {
                // A topic loses partitions only if the cluster has lost metadata.
                after.topic(name)
                        .ifPresent(topic -> stopFrom(
                                byId.get(topic.id()), topic.partitions().size(), stopped));
            }
        }
        deletedTopicLogs.changed(before, after, unknownLogs.setAsideVanished(stopped, after));
        unknownLogs.changed(before, after);
        for (String name : topicsToUpdate(after, delta)) {
            TopicImage topic = after.topics().get(name);
            if (topic != null) {
                update(topic, after, delta);
            }
        }
        delta.remoteLogs().forEach((name, indexes) -> updateRemoteRanges(name, indexes, after));
        if (!delta.topics().isEmpty()
                || !delta.configs().isEmpty()
                || !delta.state().isEmpty()
                || !delta.brokers().isEmpty()
                || !before.access().equals(after.access())) {
            fetchVersion = after.version();
        }
    }

    /** The version of the last image that may have changed the results of fetches. Uploads do not count. */
    public long fetchVersion() {
        return fetchVersion;
    }

    private void updateRemoteRanges(String topic, Set<Integer> indexes, ClusterImage image) {
        PartitionSettings settings = PartitionSettings.read(settingsSource, image, topic);
        for (int index : indexes) {
            Partition partition = partition(topic, index);
            if (partition != null) {
                partition.update(
                        partition.leaderAndEpoch().image(),
                        settings.ofPartition(image, partition.id().topicId(), index));
            }
        }
    }

    /** Whether the image has this topic, and not a new one of the same name. */
    private static boolean exists(TopicImage topic, ClusterImage image) {
        TopicImage sameName = image.topics().get(topic.name());
        return sameName != null && sameName.id().equals(topic.id());
    }

    private static Set<String> topicsToUpdate(ClusterImage after, ImageDelta delta) {
        if (delta.affectsAllTopics()) {
            return after.topics().keySet(); // brokers' configurations are the topics' defaults
        }
        Set<String> topics = new HashSet<>(delta.topics());
        topics.addAll(delta.reconfiguredTopics());
        return topics;
    }

    private void update(TopicImage topic, ClusterImage image, ImageDelta delta) {
        TopicReplicas replicas = byName.get(topic.name());
        PartitionSettings settings = PartitionSettings.read(settingsSource, image, topic.name());
        boolean isNew = replicas == null;
        if (replicas == null || replicas.partitionCount() != topic.partitions().size()) {
            replicas = withNewPartitions(topic, replicas, settings);
            byId.put(topic.id(), replicas);
            byName.put(topic.name(), replicas);
        }
        if (isNew) {
            return;
        }
        for (int index : changedPartitions(topic, delta)) {
            update(topic, replicas, index, settings);
        }
    }

    /** All partitions if the topic's configuration may have changed, or the delta does not name single ones. */
    private static Collection<Integer> changedPartitions(TopicImage topic, ImageDelta delta) {
        Set<Integer> changed = delta.partitions().get(topic.name());
        boolean configChanged = delta.configs().stream()
                        .anyMatch(resource -> resource.type() != ConfigResource.Type.TOPIC
                                || resource.name().equals(topic.name()))
                || delta.state().stream()
                        .anyMatch(change ->
                                change.topic().map(topic.name()::equals).orElse(true));
        return changed == null || configChanged
                ? IntStream.range(0, topic.partitions().size()).boxed().toList()
                : changed;
    }

    private void update(TopicImage topic, TopicReplicas replicas, int index, PartitionSettings settings) {
        Partition partition = replicas.partition(index);
        PartitionImage image = topic.partitions().get(index);
        if (image.leader() == brokerId
                && (partition == null || partition.leaderAndEpoch().image().leader() != brokerId)) {
            replicas.elected();
        }
        if (!image.replicas().contains(brokerId)) {
            replicas.set(index, null);
            if (partition != null) {
                partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
                deletedTopicLogs.delete(partition.id());
            }
        } else if (partition == null) {
            replicas.set(index, createIfAssigned(topic, index, settings));
        } else if (!partition.copyRole().mark().equals(settings.mark())) {
            partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
            replicas.set(index, createIfAssigned(topic, index, settings));
        } else {
            partition.endInterruptedTransactions(
                    image,
                    latest.deleted().deletionsOf(topic.id()),
                    () -> partition.update(image, settings.ofPartition(latest, topic.id(), index)));
        }
    }

    private TopicReplicas withNewPartitions(
            TopicImage topic, @Nullable TopicReplicas existing, PartitionSettings settings) {
        int count = topic.partitions().size();
        AtomicReferenceArray<@Nullable Partition> partitions = new AtomicReferenceArray<>(count);
        for (int index = 0; index < count; index++) {
            Partition partition = existing == null ? null : existing.partition(index);
            partitions.set(index, partition == null ? createIfAssigned(topic, index, settings) : partition);
        }
        return new TopicReplicas(topic.name(), topic.id(), partitions);
    }

    private @Nullable Partition createIfAssigned(TopicImage topic, int index, PartitionSettings settings) {
        PartitionImage image = topic.partitions().get(index);
        if (!image.replicas().contains(brokerId)) {
            return null;
        }
        TopicIdPartition id = new TopicIdPartition(topic.id(), index, topic.name());
        var role = new CopyRole(
                settings.mark(),
                (log, offset) ->
                        keeper.keepRewound(log, offset, settings.mark().rewind().leaderEpoch()));
        Partition partition = new Partition(
                id, logs, new LeaderAndEpoch(brokerId, image), settings.ofPartition(latest, topic.id(), index), role);
        boolean isNew = image.leaderEpoch() == 0 && image.inSync().contains(brokerId);
        if (!isNew && image.replicas().size() > 1) {
            partition.foundOnDisk();
        }
        partition.endInterruptedTransactions(image, latest.deleted().deletionsOf(topic.id()), () -> {});
        Optional.ofNullable(services).ifPresent(partition::attach);
        return partition;
    }

    /** @param stopped gets the topic's partitions on this broker */
    private void stop(TopicImage topic, List<TopicIdPartition> stopped) {
        TopicReplicas deleted = byId.remove(topic.id());
        if (deleted == null) {
            return;
        }
        byName.remove(topic.name(), deleted);
        stopFrom(deleted, 0, stopped);
    }

    private static void stopFrom(@Nullable TopicReplicas topic, int first, List<TopicIdPartition> stopped) {
        for (int index = first; topic != null && index < topic.partitionCount(); index++) {
            Partition partition = topic.partition(index);
            if (partition != null) {
                partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
                stopped.add(partition.id());
            }
        }
    }

    /**
     * Deletes the {@linkplain #strays stray} logs, which a deletion has left that was interrupted by a shutdown. To be
     * called at startup, when the image contains this broker's new registration: an older image may lack assignments
     * that the broker had already seen.
     */
    public CompletableFuture<Void> deleteStrays(ClusterImage image) {
        Set<TopicIdPartition> strays = strays(image);
        strays.forEach(stray -> LOG.info("{}: this broker is no longer a replica; deleting the log's files", stray));
        return CompletableFuture.allOf(strays.stream().map(logs::delete).toArray(CompletableFuture[]::new));
    }

    /** Partitions that have files on this broker, although the image proves that they were deleted or moved to other brokers. */
    public Set<TopicIdPartition> strays(ClusterImage image) {
        return logs.stored().stream()
                .filter(log -> !UnknownTopicName.matches(log.topic()) && !UnknownLogs.isUnknown(log, image))
                .filter(partition -> deletedTopicLogs.place(partition, image).isEmpty()
                        && deletedTopicLogs.place(partition, latest).isEmpty())
                .collect(Collectors.toSet());
    }
}
