package io.millrace.remote.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * An object that stops all deletions in a cluster's folder, because two clusters with the same id need its objects.
 *
 * <p>Of a cluster and its clone, only the one with the lower numbers of points sees an {@link UnknownHistory}, and that can be the
 * original. It writes this object to stop the other one too. A cluster that has moved or restarted has no such counterpart.
 */
public record SecondCluster(String url, String key) {
    private static String prefix(Uuid clusterId) {
        return clusterId + "/markers/second-cluster-";
    }

    /** Blocks. */
    public static Optional<SecondCluster> find(ObjectStore store, Uuid clusterId) throws IOException {
        return store.list(prefix(clusterId), "").stream()
                .findFirst()
                .map(object -> new SecondCluster(store.url(), object.key()));
    }

    /** Call it for an unknown history. A cluster that began with empty disks shares no objects, and writes nothing. Blocks. */
    public static void announce(ObjectStore store, ClusterImage image) throws IOException {
        if (image.remote().refersToObjects() && find(store, image.clusterId()).isEmpty()) {
            store.put(
                    prefix(image.clusterId())
                            + HexFormat.of().toHexDigits(Uuid.randomUuid().getLeastSignificantBits()),
                    "Two clusters with this id use this folder. See 'millrace doctor'.\n".getBytes(UTF_8));
        }
    }

    /** A cluster that still runs announces itself again under a new id, so a decision to discard it does not last. */
    public String id() {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    /** Blocks. */
    public void discard(ObjectStore store) throws IOException {
        store.delete(List.of(key));
    }

    /** Names the cause and the way to go on. */
    public String message() {
        return "A second cluster with this cluster's id has used " + url
                + ". One of the two runs on copied or older data directories. This cluster deletes no old objects, because the other"
                + " one may need them. Stop one of them for good, and make copies with 'millrace restore PATH' instead."
                + " If this one remains, go on with: millrace config set " + BrokerRemoteKeys.DISCARD_HISTORY + '='
                + id();
    }
}
