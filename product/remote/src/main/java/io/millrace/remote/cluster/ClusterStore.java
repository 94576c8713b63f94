package io.millrace.remote.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.AgreedStore;
import io.millrace.metadata.state.StoreMarker;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.store.StoreLocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Lets a broker write, list and delete only in the store that has the {@link StoreMarker} of its cluster. Otherwise it could upload records where
 * no other broker finds them, and all replicas would evict them.
 */
public final class ClusterStore implements ObjectStore {
    private static final long COMMIT_SECONDS = 30;

    private final ObjectStore store;
    private final StoreLocation location;
    private final int brokerId;
    private final MetadataLog metadata;
    private volatile @Nullable StoreMarker found;

    public ClusterStore(ObjectStore store, StoreLocation location, int brokerId, MetadataLog metadata) {
        this.store = store;
        this.location = location;
        this.brokerId = brokerId;
        this.metadata = metadata;
    }

    /** Writes, reads, lists and deletes a small object, which needs all permissions that tiered storage needs. */
    void check() throws IOException {
        String key = folder() + "check-" + brokerId;
        byte[] content = Uuid.randomUuid().toString().getBytes(UTF_8);
        store.list(key, ""); // before the marker, so that a wrong bucket is found while the brokers still differ
        found = null;
        put(key, content);
        try (InputStream in = store.get(key, 0, content.length)) {
            if (!Arrays.equals(in.readAllBytes(), content)) {
                throw new IOException(url() + " has returned other bytes for " + key + " than this broker has written");
            }
        }
        store.delete(List.of(key));
    }

    private String folder() {
        return metadata.image().clusterId() + "/markers/";
    }

    /** A directory is checked each time, because it can be unmounted. */
    private void requireMarker() throws IOException {
        Optional<StoreMarker> agreed = AgreedStore.marker(metadata.image());
        StoreMarker marker = agreed.isPresent() ? agreed.get() : agreeOnMarker();
        if (!marker.url().equals(location.url())) {
            throw new IOException("Broker " + brokerId + " does not use " + location.url() + ", because the"
                    + " cluster uses " + marker.url() + ". Start all brokers with the same remote.storage.url");
        }
        if (location.isDirectory() || !marker.equals(found)) {
            try (InputStream in = store.get(marker.key(), 0, 1)) {
                in.readAllBytes();
            } catch (MissingObjectException e) {
                throw new IOException(withoutMarker(marker), e);
            }
            found = marker;
        }
    }

    private String withoutMarker(StoreMarker marker) {
        return "Broker " + brokerId + " does not use " + location.url() + ", because the cluster's object "
                + marker.key() + " is missing there. "
                + (location.isDirectory()
                        ? "Mount the same directory on all brokers"
                        : "Give all brokers the same remote.storage.s3.endpoint")
                + ". If the store is the right one, create that object again, with any content";
    }

    private synchronized StoreMarker agreeOnMarker() throws IOException {
        ClusterImage image = metadata.image();
        Optional<StoreMarker> agreed = AgreedStore.marker(image);
        if (agreed.isPresent()) {
            return agreed.get();
        }
        Optional<String> obstacle = AgreedStore.obstacle(image, brokerId, location.url());
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        // The name is unique, so that no marker of another store, or of a cluster with the same id, passes for this
        // one.
        StoreMarker own =
                new StoreMarker(location.url(), folder() + image.version() + '-' + brokerId + '-' + Uuid.randomUuid());
        store.put(
                own.key(),
                ("Millrace cluster " + image.clusterId() + " uses this store. Keep this object.\n").getBytes(UTF_8));
        StoreMarker winner = AgreedStore.marker(commit(own))
                .orElseThrow(() -> new IOException("The cluster has not accepted the marker " + own.key()));
        if (!winner.equals(own)) {
            store.delete(List.of(own.key()));
        }
        return winner;
    }

    private ClusterImage commit(StoreMarker marker) throws IOException {
        try {
            return metadata.submit(AgreedStore.proposal(marker))
                    .get(COMMIT_SECONDS, TimeUnit.SECONDS)
                    .image();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Cannot record " + marker.url() + " in the cluster metadata: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for the cluster metadata");
        }
    }

    @Override
    public String url() {
        return store.url();
    }

    @Override
    public void put(String key, long sizeInBytes, Content content) throws IOException {
        requireMarker();
        store.put(key, sizeInBytes, content);
    }

    /** An object counts as missing only if the marker is there. */
    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        try {
            return store.get(key, position, length);
        } catch (MissingObjectException e) {
            if (AgreedStore.marker(metadata.image()).isPresent()) {
                requireMarker();
            }
            throw e;
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        requireMarker();
        store.delete(keys);
    }

    /** Needs the marker too: an empty listing from another store would pass for a finished deletion. */
    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        requireMarker();
        return store.list(prefix, after);
    }

    @Override
    public List<String> folders(String prefix) throws IOException {
        requireMarker();
        return store.folders(prefix);
    }

    @Override
    public void close() {
        store.close();
    }
}
