package io.millrace.remote.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an object in the store for each broker that owns the cluster's folder. Its name has the {@link BrokerPlace}, so the broker is
 * still an owner after a restart. It lists the incarnations of all registered brokers, which makes a new or moved broker an owner too. A
 * clone has other places and other incarnations. Use it only after this run of the broker has registered.
 */
public final class OwnerMarkers implements FolderOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerMarkers.class);
    private static final long METADATA_SECONDS = 30;

    private final int brokerId;
    private final MetadataLog metadata;
    private final ObjectStore store;
    private final BrokerPlace place;
    private final Function<ClusterImage, String> discardedId;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();

    /** The contents of this broker's object. Empty until it is an owner. */
    private volatile String written = "";

    private volatile Optional<String> lastObstacle = Optional.empty();

    /** The name of this broker's object, once it is an owner. Guarded by this object's lock. */
    private String ownKey = "";

    /** @param discardedId gives the value of {@code remote.storage.discard.history} */
    public OwnerMarkers(
            int brokerId,
            MetadataLog metadata,
            ObjectStore store,
            BrokerPlace place,
            Function<ClusterImage, String> discardedId) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.store = store;
        this.place = place;
        this.discardedId = discardedId;
    }

    /** Tries to become an owner, or names brokers that have registered since. Does not block. */
    public void refresh(Executor blocking) {
        if (written.equals(incarnations(metadata.image())) || !isRefreshing.compareAndSet(false, true)) {
            return;
        }
        blocking.execute(() -> {
            try {
                var _ = obstacle();
            } catch (IOException e) {
                // The next call tries again. Each deletion checks too, and reports its own failure.
                LOG.debug("Cannot check the owner of the cluster's folder", e);
            } finally {
                isRefreshing.set(false);
            }
        });
    }

    @Override
    public synchronized Optional<String> obstacle() throws IOException {
        if (!ownKey.isEmpty()) {
            write(ownKey);
            return Optional.empty();
        }
        ClusterImage image = latestImage();
        List<String> owners = owners(image);
        String key = key(image);
        if (owners.isEmpty() || owners.contains(key) || !sharesObjects(image)) {
            write(key);
        } else if (id(key).equals(discardedId.apply(image)) || isNamedBy(owners, registration(image))) {
            replaceFormerPlaces(image, owners);
        } else {
            String message = message(id(key));
            if (lastObstacle.isEmpty()) {
                LOG.warn("{}", message);
            }
            lastObstacle = Optional.of(message);
        }
        return lastObstacle;
    }

    @Override
    public Optional<String> lastObstacle() {
        return lastObstacle;
    }

    @Override
    public synchronized void takeOver() throws IOException {
        ClusterImage image = latestImage();
        replaceFormerPlaces(image, owners(image));
    }

    /** A cluster that began with empty disks can delete nothing that another one needs. */
    private static boolean sharesObjects(ClusterImage image) {
        return image.remote().refersToObjects() || !image.remote().discarded().isEmpty();
    }

    private boolean isNamedBy(List<String> owners, BrokerRegistration broker) throws IOException {
        for (String owner : owners) {
            try (InputStream in = store.get(owner, 0, 1 << 20)) {
                if (new String(in.readAllBytes(), UTF_8)
                        .contains(broker.incarnation().toString())) {
                    return true;
                }
            } catch (MissingObjectException e) {
                LOG.debug("The broker of {} has just moved", owner, e);
            }
        }
        return false;
    }

    /** The data directory that a moved broker has left behind is a copy from now on. */
    private void replaceFormerPlaces(ClusterImage image, List<String> owners) throws IOException {
        String key = key(image);
        write(key);
        List<String> former = owners.stream()
                .filter(owner -> owner.startsWith(prefix(image) + brokerId + '-') && !owner.equals(key))
                .toList();
        if (!former.isEmpty()) {
            store.delete(former);
        }
    }

    private void write(String key) throws IOException {
        String contents = incarnations(metadata.image());
        if (!contents.equals(written) || !key.equals(ownKey)) {
            store.put(key, contents.getBytes(UTF_8));
        }
        written = contents;
        ownKey = key;
        lastObstacle = Optional.empty();
    }

    private static String incarnations(ClusterImage image) {
        return image.brokers().values().stream()
                .map(broker -> broker.id() + " " + broker.incarnation() + "\n")
                .sorted()
                .collect(Collectors.joining());
    }

    private List<String> owners(ClusterImage image) throws IOException {
        List<String> keys = new ArrayList<>();
        for (var page = store.list(prefix(image), "");
                !page.isEmpty();
                page = store.list(prefix(image), keys.getLast())) {
            page.forEach(object -> keys.add(object.key()));
        }
        return keys;
    }

    private static String prefix(ClusterImage image) {
        return image.clusterId() + "/markers/owner-";
    }

    private String key(ClusterImage image) throws IOException {
        return prefix(image) + brokerId + '-' + place.id(registration(image));
    }

    private static String id(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    private BrokerRegistration registration(ClusterImage image) throws IOException {
        BrokerRegistration own = image.brokers().get(brokerId);
        if (own == null) {
            throw new IOException("Broker " + brokerId + " is not registered in the cluster");
        }
        return own;
    }

    /** An older image could have the incarnation of the original, or lack the topics. */
    private ClusterImage latestImage() throws IOException {
        try {
            return metadata.latest().get(METADATA_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Cannot read the latest cluster metadata: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for the cluster metadata");
        }
    }

    private String message(String id) {
        return "Broker " + brokerId
                + " runs on a copied or moved data directory, and no running broker of the cluster has used "
                + store.url()
                + " from its present place. It deletes no old objects, because the original may need them."
                + " If this is a copy, stop it, and make copies with 'millrace restore PATH' instead."
                + " If the original never runs again, go on with: millrace config set "
                + BrokerRemoteKeys.DISCARD_HISTORY + '=' + id;
    }
}
