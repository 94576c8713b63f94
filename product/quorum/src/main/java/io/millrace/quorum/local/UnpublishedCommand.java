package io.millrace.quorum.local;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.local.CommandQueue.Pending;
import java.util.concurrent.CompletableFuture;

/** The outcome of a command that is not durable yet. It is published, and its future completed, after the next flush. */
sealed interface UnpublishedCommand {
    /** The image after the command. */
    ClusterImage image();

    /** Difference from the image before the command. */
    ImageDelta delta();

    /** Completes the command's future. */
    void complete();

    default boolean changes(ClusterImage before) {
        return image().version() != before.version();
    }

    /** An exception fails this command only: applying has no side effects, and the image stays as it was. */
    static UnpublishedCommand apply(ClusterImage before, Pending pending) {
        try {
            return new Success(CommandProcessor.apply(before, pending.command()), pending.future());
        } catch (RuntimeException e) {
            return new Failure(before, e, pending.future());
        }
    }

    /** The command was applied, or rejected with an error code. */
    record Success(Applied applied, CompletableFuture<Applied> future) implements UnpublishedCommand {
        @Override
        public ClusterImage image() {
            return applied.image();
        }

        @Override
        public ImageDelta delta() {
            return applied.delta();
        }

        @Override
        public void complete() {
            future.complete(applied);
        }
    }

    /** A bug: applying the command threw an exception. */
    record Failure(ClusterImage image, RuntimeException exception, CompletableFuture<Applied> future)
            implements UnpublishedCommand {
        @Override
        public ImageDelta delta() {
            return ImageDelta.EMPTY;
        }

        @Override
        public void complete() {
            future.completeExceptionally(exception);
        }
    }
}
