package io.millrace.metadata;

import io.millrace.metadata.MetadataLog.ImageListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the latest cluster image and notifies listeners of changes. One thread publishes; any thread can read and subscribe. */
public final class ImagePublisher {
    private static final Logger LOG = LoggerFactory.getLogger(ImagePublisher.class);

    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    /** Held during notifications, so that a new listener neither misses an image nor gets one twice. */
    private final ReentrantLock publishing = new ReentrantLock();

    private volatile ClusterImage image;

    public ImagePublisher(ClusterImage image) {
        this.image = image;
    }

    public ClusterImage image() {
        return image;
    }

    /** Implements {@link MetadataLog#subscribe}. */
    public void subscribe(ImageListener listener) {
        publishing.lock();
        try {
            listener.changed(ClusterImage.EMPTY, image, ImageDelta.between(ClusterImage.EMPTY, image));
            listeners.add(listener);
        } finally {
            publishing.unlock();
        }
    }

    /** Returns after all listeners have been notified. */
    public void publish(ClusterImage after, ImageDelta delta) {
        publishing.lock();
        try {
            ClusterImage before = image;
            image = after;
            listeners.forEach(listener -> notifyListener(listener, before, after, delta));
        } finally {
            publishing.unlock();
        }
    }

    /** A listener that fails must not stop the metadata log or the other listeners. */
    private static void notifyListener(
            ImageListener listener, ClusterImage before, ClusterImage after, ImageDelta delta) {
        try {
            listener.changed(before, after, delta);
        } catch (RuntimeException e) {
            LOG.error("Listener {} failed to process metadata version {}", listener, after.version(), e);
        }
    }
}
