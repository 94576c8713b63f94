package io.millrace.remote.history;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Restore points in the cluster's folder that its metadata does not know: the metadata is older than the store, or belongs to another
 * cluster with the same id.
 *
 * <p>A cluster commits the number of a point before it writes the point, so a higher number is not its own. It begins no point while it
 * sees such a number. So every broker comes to the same result, also after restarts and further changes of the metadata.
 *
 * @param newest the root of the last unknown point
 */
public record UnknownHistory(String url, Uuid clusterId, ObjectStore.Listed newest) {

    /**
     * Lists the points behind those of an image, usually with one request. Blocks. The cluster may have taken them meanwhile, so confirm a
     * result with {@link #isUnknownTo}.
     */
    public static Optional<UnknownHistory> suspect(ObjectStore store, ClusterImage image) throws IOException {
        PointKeys keys = new PointKeys(image.clusterId());
        Optional<UnknownHistory> found = Optional.empty();
        for (var page = store.list(keys.roots(), keys.root(highestNumber(image)));
                !page.isEmpty();
                page = store.list(keys.roots(), page.getLast().key())) {
            for (ObjectStore.Listed root : page) {
                if (PointKeys.number(root.key()).isPresent()) {
                    found = Optional.of(new UnknownHistory(store.url(), image.clusterId(), root));
                }
            }
        }
        return found;
    }

    private static long highestNumber(ClusterImage image) {
        return image.remote().restorePoints().highestNumber();
    }

    private long number() {
        return PointKeys.number(newest.key()).orElseThrow();
    }

    /** @param latest has all changes from before the end of the listing */
    public boolean isUnknownTo(ClusterImage latest) {
        return number() > highestNumber(latest);
    }

    /** Differs for every history, and changes while another cluster extends it. So a decision to discard one covers no other. */
    public String id() {
        return number() + "-" + Long.toHexString(newest.modifiedMs());
    }

    /** Deletes the unknown points, and the {@link SecondCluster} that this cluster has announced. The newest root goes last, so that an interrupted call leaves the id valid. Blocks. */
    public void discard(ObjectStore store, ClusterImage latest) throws IOException {
        PointStore points = new PointStore(store, clusterId);
        Set<String> unknown = points.objects().keySet().stream()
                .filter(key -> PointKeys.number(key).orElse(0) > highestNumber(latest))
                .collect(Collectors.toSet());
        points.deleteUnused(unknown, Set.of(newest.key()), number() + 1);
        Optional<SecondCluster> announced = SecondCluster.find(store, clusterId);
        if (announced.isPresent()) {
            announced.get().discard(store);
        }
        store.delete(List.of(newest.key()));
    }

    /** Names the cause and the two ways to go on. */
    public String message() {
        return url + " has restore points with this cluster's id that its metadata does not know, up to point "
                + number() + " of "
                + Instant.ofEpochMilli(newest.modifiedMs()).truncatedTo(ChronoUnit.SECONDS)
                + ". The cluster runs on recovered, older, copied or empty data directories. It takes no restore points"
                + " and deletes no old objects until you decide. To get those records back, start a new cluster with"
                + " another cluster.id, and run: millrace restore " + url + " --cluster " + clusterId
                + ". If no cluster needs them, delete them and go on with: millrace config set "
                + BrokerRemoteKeys.DISCARD_HISTORY + '=' + id();
    }
}
