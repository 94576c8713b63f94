package io.millrace.restore.history;

import io.millrace.metadata.ClusterImage;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.StoredPoint;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Deletes the objects that no kept restore point needs. The caller must have ruled out an {@link UnknownHistory} and a
 * {@link SecondCluster} after its listing, and have the {@link FolderOwnership}. Used by one thread. All methods block, unless they say otherwise.
 */
public final class PointCleanup {
    private final PointKeys keys;
    private final PointStore points;
    private final KeptPoints kept;
    private final TopicErasure erasure;
    private volatile Set<String> releasedFolders = Set.of();

    public PointCleanup(ObjectStore store, Uuid clusterId, LongSupplier nanoTime) {
        this.keys = new PointKeys(clusterId);
        this.points = new PointStore(store, clusterId);
        this.kept = new KeptPoints(points);
        this.erasure = new TopicErasure(store, keys, kept, nanoTime);
    }

    /** Notes the topics that a new point lacks. Call it before that point replaces older ones. */
    public void written(StoredPoint point, ClusterImage image, Set<String> listed) throws IOException {
        Set<Uuid> removed = new HashSet<>();
        kept.read(image).values().forEach(older -> removed.addAll(older.topicIds()));
        removed.removeAll(kept.add(point).topicIds());
        erasure.noteRemoved(removed, listed);
    }

    /**
     * Runs after each attempt to take a point. A point that ends meanwhile needs nothing that this deletes: it refers only to its own objects
     * and to chunks and pages of a kept point.
     *
     * @param listed the sizes of the objects from before the attempt
     * @param begun the number of the attempt
     */
    public void run(ClusterImage image, Map<String, Long> listed, long begun, long deleteDelayMs) throws IOException {
        boolean erases = erasure.removeFromPoints(image, listed.keySet(), deleteDelayMs);
        Map<Long, PointReferences> references = kept.read(image);
        points.deleteUnused(listed.keySet(), usedKeys(image, references, listed.keySet()), begun);
        releasedFolders = unusedFolders(image, references, begun);
        if (erases) {
            erasure.eraseFromPacks(image, listed);
        }
    }

    /** A damaged point may need any pack up to its number. It can be put back from a copy of the bucket. */
    private Set<String> usedKeys(ClusterImage image, Map<Long, PointReferences> references, Set<String> listed) {
        Set<String> used = new HashSet<>();
        references.values().forEach(point -> used.addAll(point.keys()));
        for (long number : KeptPoints.numbers(image)) {
            String erased = keys.erased(number);
            listed.stream().filter(key -> key.startsWith(erased)).forEach(used::add);
            if (!references.containsKey(number)) {
                used.add(keys.root(number));
                listed.stream()
                        .filter(key -> !key.startsWith(keys.roots())
                                && PointKeys.number(key).orElse(0) <= number)
                        .forEach(used::add);
            }
        }
        return used;
    }

    /** Only a point that began before a folder was discarded can refer to it. No point before {@code begun} can still end. */
    private static Set<String> unusedFolders(ClusterImage image, Map<Long, PointReferences> references, long begun) {
        long knownUntil = KeptPoints.numbers(image).stream()
                .filter(number -> !references.containsKey(number))
                .reduce(begun, Math::min);
        Map<String, Long> folders = new HashMap<>(image.remote().discarded());
        folders.values().removeIf(version -> version > knownUntil);
        references.values().forEach(point -> folders.keySet().removeAll(point.folders()));
        return Set.copyOf(folders.keySet());
    }

    /** Whether no restore point refers to a discarded folder, however old the point is. Safe for any thread, and does not block. */
    public boolean hasReleased(String folder) {
        return releasedFolders.contains(folder);
    }

    /** Deletes all points before a number. */
    public void deleteAll(Set<String> listed, long begun) throws IOException {
        points.deleteUnused(listed, Set.of(), begun);
        erasure.forget(PointKeys.topicIds(listed, keys.removed()));
    }
}
