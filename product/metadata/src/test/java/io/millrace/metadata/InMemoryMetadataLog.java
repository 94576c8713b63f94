package io.millrace.metadata;

import io.millrace.metadata.command.CommandProcessor;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;

/** Applies each command at once, on the caller's thread. */
public final class InMemoryMetadataLog implements MetadataLog {
    private final ImagePublisher publisher = new ImagePublisher(ClusterImage.EMPTY);
    private boolean isClosed;

    @Override
    public synchronized CompletableFuture<Applied> submit(MetadataCommand command) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new KafkaStorageException("The metadata log is closed"));
        }
        Applied applied = CommandProcessor.apply(image(), command);
        publisher.publish(applied.image(), applied.delta());
        return CompletableFuture.completedFuture(applied);
    }

    @Override
    public ClusterImage image() {
        return publisher.image();
    }

    @Override
    public void subscribe(ImageListener listener) {
        publisher.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return new CompletableFuture<>();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
