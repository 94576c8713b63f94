package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.MetadataLog.ImageListener;
import io.millrace.metadata.command.CommandProcessor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A metadata log in memory. Brokers receive the committed commands after random delays. Submitted commands and their
 * results can get lost.
 */
public final class ModelMetadata {
    private final VirtualTime time;
    private final Random random;
    private final List<Applied> applied = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    public boolean reliable;

    public ModelMetadata(VirtualTime time, Random random) {
        this.time = time;
        this.random = random;
    }

    ClusterImage image() {
        return image;
    }

    Applied apply(MetadataCommand command) {
        Applied result = CommandProcessor.apply(image, command);
        image = result.image();
        applied.add(result);
        return result;
    }

    /** The metadata log of one broker, until that broker crashes. */
    public final class View implements MetadataLog {
        private final List<ImageListener> listeners = new ArrayList<>();
        private ClusterImage current = ClusterImage.EMPTY;
        private int next;
        private boolean closed;

        /** Applies all committed commands. */
        void catchUp() {
            while (next < applied.size() && !closed) {
                Applied command = applied.get(next++);
                ClusterImage before = current;
                current = command.image();
                listeners.forEach(listener -> listener.changed(before, command.image(), command.delta()));
            }
        }

        void scheduleCatchUp() {
            var _ = time.schedule(
                    () -> {
                        catchUp();
                        if (!closed) {
                            scheduleCatchUp();
                        }
                    },
                    1 + random.nextInt(reliable ? 5 : 40),
                    TimeUnit.MILLISECONDS);
        }

        @Override
        public ClusterImage image() {
            return current;
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            CompletableFuture<Applied> response = new CompletableFuture<>();
            // 0 loses the command, 1 only its result.
            int fate = reliable ? 10 : random.nextInt(20);
            var _ = time.schedule(
                    () -> {
                        Applied result = fate == 0 ? null : apply(command);
                        if (fate <= 1 || result == null) {
                            response.completeExceptionally(new IOException("timed out"));
                        } else if (!closed) {
                            catchUp();
                            response.complete(result);
                        }
                    },
                    1 + random.nextInt(20),
                    TimeUnit.MILLISECONDS);
            return response;
        }

        @Override
        public void subscribe(ImageListener listener) {
            listeners.add(listener);
        }

        @Override
        public CompletableFuture<Throwable> failure() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
