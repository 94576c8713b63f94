package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.command.CommandProcessor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.KafkaStorageException;

/** Applies each command at once, on the caller's thread, unless the test decides what becomes of it. */
public final class InMemoryMetadataLog implements MetadataLog {
    private final ImagePublisher publisher = new ImagePublisher(ClusterImage.EMPTY);
    private Function<MetadataCommand, CompletableFuture<Applied>> handler = this::applied;
    private boolean isClosed;

    /** Applies a command of the test, which must succeed. */
    public void apply(MetadataCommand command) {
        assertThat(applied(command).join().result()).isNotInstanceOf(CommandResult.Refused.class);
    }

    /** Passes the next submitted command to the function, instead of applying it. */
    public synchronized void onNextCommand(Function<MetadataCommand, CompletableFuture<Applied>> once) {
        handler = command -> {
            handler = this::applied;
            return once.apply(command);
        };
    }

    @Override
    public synchronized CompletableFuture<Applied> submit(MetadataCommand command) {
        return isClosed
                ? CompletableFuture.failedFuture(new KafkaStorageException("The metadata log is closed"))
                : handler.apply(command);
    }

    private synchronized CompletableFuture<Applied> applied(MetadataCommand command) {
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
