package io.millrace.metadata;

import io.millrace.metadata.state.ClusterState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * The deleted topics that can be restored, and the deletions in the past of restored ones. A topic that is restored
 * under another name gets a new id. All methods take the current id, except {@link #currentId}. Immutable.
 *
 * @param kept the topics that can be restored, by id
 * @param deletions the deletions of each kept or restored topic, the oldest first
 * @param currentIds index: the current id for the id of each deletion
 * @param idsByName index: the current ids for the name of each deletion
 * @param oldestFirst index: the values of {@code kept}
 * @param heapBytes estimate for all of {@code kept}
 * @param discarded ids of the last topics that were deleted for good, the oldest first. They prove the deletion to a broker that
 *     has missed it. Deletions below feature level 9 are missing
 */
public record DeletedTopics(
        PMap<Uuid, Kept> kept,
        PMap<Uuid, List<Deletion>> deletions,
        PMap<Uuid, Uuid> currentIds,
        PMap<String, PSet<Uuid>> idsByName,
        PSortedSet<Kept> oldestFirst,
        long heapBytes,
        PSet<Uuid> discarded) {
    /** Part of the meaning of a command, and must not change. */
    public static final int DISCARDED_MAX = 10_000;

    /** Estimates of the heap. They are part of the meaning of a command, and must not change. */
    private static final int TOPIC_BYTES = 1_500;

    private static final int PARTITION_BYTES = 800;
    private static final int CONFIG_BYTES = 150;
    private static final int TRANSACTION_BYTES = 150;

    public static final DeletedTopics EMPTY = new DeletedTopics(
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            TreePSet.empty(Kept.OLDEST_FIRST),
            0,
            OrderedPSet.empty());

    /**
     * A topic that can be restored.
     *
     * @param topic as it was at its deletion, but without leaders. Replicas that have lost their files since are
     *     neither in sync nor eligible
     * @param state the entries of the topic, under its last name
     * @param stateBytes the estimate of their heap at the time of the deletion
     */
    public record Kept(
            TopicImage topic, PMap<String, String> configs, ClusterState state, long stateBytes, long deletedMs) {
        public static final Comparator<Kept> OLDEST_FIRST =
                Comparator.comparingLong(Kept::deletedMs).thenComparing(Kept::id);

        /** A topic without entries in the state. */
        public Kept(TopicImage topic, PMap<String, String> configs, long deletedMs) {
            this(topic, configs, ClusterState.EMPTY, 0, deletedMs);
        }

        public Kept withPartitionsOf(TopicImage changed) {
            return new Kept(changed, configs, state, stateBytes, deletedMs);
        }

        public Uuid id() {
            return topic.id();
        }

        public String name() {
            return topic.name();
        }

        /** Whether a broker has a replica of a partition, and has neither freed nor lost its files. */
        public boolean hasReplica(int partition, int brokerId) {
            if (partition >= topic.partitions().size()) {
                return false;
            }
            PartitionImage image = topic.partitions().get(partition);
            return image.replicas().contains(brokerId)
                    && !image.directory(brokerId).equals(PartitionImage.LOST);
        }

        /** The partitions for which {@link #hasReplica} holds. */
        public List<Integer> partitionsOn(int brokerId) {
            return IntStream.range(0, topic.partitions().size())
                    .filter(partition -> hasReplica(partition, brokerId))
                    .boxed()
                    .toList();
        }
    }

    public boolean isEmpty() {
        return deletions.isEmpty();
    }

    public Optional<Kept> topic(Uuid id) {
        return Optional.ofNullable(kept.get(id));
    }

    /** The topics that can be restored and had this name last, the oldest first. */
    public List<Kept> named(String name) {
        return idsOnceNamed(name).stream()
                .flatMap(id -> topic(id).stream())
                .filter(topic -> topic.name().equals(name))
                .sorted(Kept.OLDEST_FIRST)
                .toList();
    }

    /** The kept and restored topics that were deleted under this name at some time. */
    public PSet<Uuid> idsOnceNamed(String name) {
        return idsByName.getOrDefault(name, HashTreePSet.empty());
    }

    /** The id that a topic has now. Returns the argument unless the topic was restored under another name. */
    public Uuid currentId(Uuid id) {
        return currentIds.getOrDefault(id, id);
    }

    /** The deletions of a topic, the oldest first. Empty for most topics. */
    public List<Deletion> deletionsOf(Uuid id) {
        return deletions.getOrDefault(id, List.of());
    }

    public DeletedTopics with(Kept topic) {
        return changed(topic.id(), kept.plus(topic.id(), topic), deletions, currentIds, idsByName);
    }

    /** Replaces the deletions of a topic. */
    public DeletedTopics with(Uuid id, List<Deletion> changed) {
        DeletedTopics others = without(id);
        PMap<Uuid, Uuid> ids = others.currentIds;
        PMap<String, PSet<Uuid>> byName = others.idsByName;
        for (Deletion deletion : changed) {
            ids = ids.plus(deletion.topicId(), id);
            byName = byName.plus(
                    deletion.name(), others.idsOnceNamed(deletion.name()).plus(id));
        }
        return changed(id, kept, deletions.plus(id, List.copyOf(changed)), ids, byName);
    }

    /** Records that topics are deleted for good, and forgets the oldest such ids above the limit. */
    public DeletedTopics withDiscarded(Collection<Uuid> ids) {
        PSet<Uuid> all = discarded.plusAll(ids);
        while (all.size() > DISCARDED_MAX) {
            all = all.minus(all.iterator().next());
        }
        return new DeletedTopics(kept, deletions, currentIds, idsByName, oldestFirst, heapBytes, all);
    }

    /** Forgets a topic with all its deletions. */
    public DeletedTopics without(Uuid id) {
        PMap<Uuid, Uuid> ids = currentIds;
        PMap<String, PSet<Uuid>> byName = idsByName;
        for (Deletion deletion : deletionsOf(id)) {
            ids = ids.minus(deletion.topicId());
            PSet<Uuid> remaining = idsOnceNamed(deletion.name()).minus(id);
            byName = remaining.isEmpty() ? byName.minus(deletion.name()) : byName.plus(deletion.name(), remaining);
        }
        return changed(id, kept.minus(id), deletions.minus(id), ids, byName);
    }

    /** Updates order and size for one topic, so that a deletion does not look at all others. */
    private DeletedTopics changed(
            Uuid id,
            PMap<Uuid, Kept> newKept,
            PMap<Uuid, List<Deletion>> newDeletions,
            PMap<Uuid, Uuid> ids,
            PMap<String, PSet<Uuid>> byName) {
        PSortedSet<Kept> order = oldestFirst;
        long bytes = heapBytes;
        Kept before = kept.get(id);
        if (before != null) {
            order = order.minus(before);
            bytes -= heapBytesOf(before, deletionsOf(id));
        }
        Kept after = newKept.get(id);
        if (after != null) {
            order = order.plus(after);
            bytes += heapBytesOf(after, newDeletions.getOrDefault(id, List.of()));
        }
        return new DeletedTopics(newKept, newDeletions, ids, byName, order, bytes, discarded);
    }

    private static long heapBytesOf(Kept topic, List<Deletion> itsDeletions) {
        long bytes = (long) PARTITION_BYTES * topic.topic().partitions().size();
        for (Deletion deletion : itsDeletions) {
            bytes += TOPIC_BYTES
                    + (long) TRANSACTION_BYTES * deletion.transactions().size();
        }
        return bytes + heapBytesOf(topic.configs()) + topic.stateBytes();
    }

    public static long heapBytesOf(Map<String, String> configs) {
        return configs.values().stream()
                .mapToLong(value -> CONFIG_BYTES + value.length())
                .sum();
    }

    /** An entry that grows with the partitions fits into their estimate. */
    public static long heapBytesOf(ClusterState state) {
        return (long) CONFIG_BYTES * state.entries().size();
    }
}
