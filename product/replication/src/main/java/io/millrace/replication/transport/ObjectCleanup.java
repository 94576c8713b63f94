package io.millrace.replication.transport;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RackSettings;
import io.millrace.remote.store.ObjectStore;
import io.millrace.replication.follower.ReplicationEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes the objects of the transport that two listings in a row have shown, so it needs no clock and no record of the uploads. The active broker
 * with the lowest id does that, while a topic uses the bucket and until none is left. Safe for any thread.
 */
final class ObjectCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectCleanup.class);

    private final int brokerId;
    private final ObjectStore store;
    private final Executor blocking;
    private final ReplicationEnvironment environment;
    private final long intervalMs;

    /** Whether objects may have been written since the last listing began. */
    private final AtomicBoolean mayHaveObjects = new AtomicBoolean(true);

    /** Used by one round at a time. */
    private volatile Set<String> listed = Set.of();

    ObjectCleanup(
            int brokerId, ObjectStore store, Executor blocking, ReplicationEnvironment environment, long intervalMs) {
        this.brokerId = brokerId;
        this.store = store;
        this.blocking = blocking;
        this.environment = environment;
        this.intervalMs = intervalMs;
    }

    static String folder(ClusterImage image) {
        return image.clusterId() + "/transport/";
    }

    /** Notes that a topic uses the bucket now. */
    void used() {
        mayHaveObjects.set(true);
    }

    void schedule() {
        if (!environment.schedule(intervalMs, this::startIfNeeded)) {
            LOG.debug("The broker is shutting down: the transport's objects are left to another");
        }
    }

    private void startIfNeeded() {
        ClusterImage image = environment.metadata().image();
        if (!image.isLowestActiveBroker(brokerId)) {
            mayHaveObjects.set(true);
            schedule();
        } else if (mayHaveObjects.getAndSet(false)) {
            blocking.execute(() -> clean(image));
        } else {
            schedule();
        }
    }

    private void clean(ClusterImage image) {
        try {
            Set<String> found = new TreeSet<>();
            for (var page = store.list(folder(image), "");
                    !page.isEmpty();
                    page = store.list(folder(image), page.getLast().key())) {
                page.forEach(object -> found.add(object.key()));
            }
            if (!found.isEmpty() || RackSettings.isBucketUsed(image)) {
                mayHaveObjects.set(true);
            }
            List<String> old = found.stream().filter(listed::contains).toList();
            listed = found;
            if (!old.isEmpty()) {
                store.delete(old);
            }
        } catch (IOException e) {
            mayHaveObjects.set(true);
            LOG.atLevel(RackSettings.isBucketUsed(image) ? Level.WARN : Level.DEBUG)
                    .log("Cannot delete the old objects in {}, and will try again: {}", folder(image), e.getMessage());
        } finally {
            schedule();
        }
    }
}
