package io.millrace.restore.history;

import io.millrace.metadata.ClusterImage;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PackErasure;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Erases the records of topics that are deleted for good from the kept restore points. The other topics stay restorable. Each step can be
 * repeated, also by another broker:
 *
 * <ol>
 *   <li>A topic that leaves the points gets an object in {@link PointKeys#removed}. Packs can have its records after all points with it are gone.
 *   <li>When it has been deleted for the delete delay, each point with it gets an object in {@link PointKeys#erased}.
 *   <li>The bytes of packs that no point refers to become zeros, and the first object is deleted.
 * </ol>
 *
 * Used by one thread. All methods block.
 */
final class TopicErasure {
    /** After this time the work pauses until after the next point. */
    private static final long WORK_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final ObjectStore store;
    private final PointKeys keys;
    private final KeptPoints kept;
    private final LongSupplier nanoTime;
    private final Map<Uuid, Long> deletedSinceNanos = new HashMap<>();

    /** The topics that are being erased. Others wait, so that frequent deletions do not restart the work. */
    private final Set<Uuid> batch = new HashSet<>();

    /** The objects from before the batch that are still to be looked at. */
    private final Set<String> pending = new HashSet<>();

    TopicErasure(ObjectStore store, PointKeys keys, KeptPoints kept, LongSupplier nanoTime) {
        this.store = store;
        this.keys = keys;
        this.kept = kept;
        this.nanoTime = nanoTime;
    }

    void noteRemoved(Set<Uuid> topicIds, Set<String> listed) throws IOException {
        for (Uuid id : topicIds) {
            if (!listed.contains(keys.removed() + id)) {
                store.put(keys.removed() + id, new byte[0]);
            }
        }
    }

    /** Returns whether there are topics to erase, and no readable point has them any more. */
    boolean removeFromPoints(ClusterImage image, Set<String> listed, long deleteDelayMs) throws IOException {
        long startNanos = nanoTime.getAsLong();
        chooseBatch(image, listed, deleteDelayMs, startNanos);
        for (var point : kept.read(image).entrySet()) {
            for (Uuid id : batch) {
                if (point.getValue().topicIds().contains(id)) {
                    kept.invalidate(point.getKey());
                    store.put(keys.erased(point.getKey()) + id, new byte[0]);
                    if (nanoTime.getAsLong() - startNanos > WORK_NANOS_MAX) {
                        return false;
                    }
                }
            }
        }
        return !batch.isEmpty();
    }

    /** Takes only topics that were already deleted at the previous call, so that the listing has all their packs. */
    private void chooseBatch(ClusterImage image, Set<String> listed, long deleteDelayMs, long nowNanos) {
        Set<Uuid> deleted = PointKeys.topicIds(listed, keys.removed()).stream()
                .filter(id -> isDeletedForGood(image, id))
                .collect(Collectors.toSet());
        deletedSinceNanos.keySet().retainAll(deleted);
        batch.retainAll(deleted);
        if (batch.isEmpty()) {
            pending.clear();
            deletedSinceNanos.forEach((id, sinceNanos) -> {
                if (TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos) >= deleteDelayMs) {
                    batch.add(id);
                }
            });
            if (!batch.isEmpty()) {
                pending.addAll(listed);
            }
        }
        deleted.forEach(id -> deletedSinceNanos.putIfAbsent(id, nowNanos));
    }

    /** The topic was in a point of this metadata, so only a committed deletion can have removed it from the image. */
    private static boolean isDeletedForGood(ClusterImage image, Uuid id) {
        Uuid currentId = image.deleted().currentId(id);
        return image.topic(currentId).isEmpty()
                && image.deleted().topic(currentId).isEmpty();
    }

    /** @throws DamagedObjectException if a kept point is damaged. The erasure ends when that point has expired */
    void eraseFromPacks(ClusterImage image, Map<String, Long> listed) throws IOException {
        Map<String, Set<ObjectRange>> chunks = chunksByKey(image);
        chunks.keySet().retainAll(listed.keySet());
        chunks.keySet().retainAll(pending);
        long startNanos = nanoTime.getAsLong();
        for (var pack : chunks.entrySet()) {
            PackErasure.eraseUnused(store, pack.getKey(), listed.getOrDefault(pack.getKey(), 0L), pack.getValue());
            pending.remove(pack.getKey());
            if (nanoTime.getAsLong() - startNanos > WORK_NANOS_MAX) {
                return;
            }
        }
        forget(batch);
        batch.clear();
    }

    /** Pages of the catalogue and of schemas have packs of their own. */
    private Map<String, Set<ObjectRange>> chunksByKey(ClusterImage image) throws IOException {
        PointStore points = new PointStore(store, keys.clusterId());
        Map<String, Set<ObjectRange>> chunks = new TreeMap<>();
        for (long number : KeptPoints.numbers(image)) {
            for (SavedPartition saved : points.read(number).contents().partitions()) {
                if (batch.contains(saved.id().topicId())) {
                    kept.invalidate(number);
                    throw new IOException("Restore point " + number + " still has the deleted topic "
                            + saved.id().topic());
                }
                saved.chunks()
                        .forEach(chunk -> chunks.computeIfAbsent(chunk.bytes().key(), _ -> new HashSet<>())
                                .add(chunk.bytes()));
            }
        }
        return chunks;
    }

    void forget(Set<Uuid> topicIds) throws IOException {
        if (!topicIds.isEmpty()) {
            store.delete(topicIds.stream().map(id -> keys.removed() + id).toList());
        }
    }
}
