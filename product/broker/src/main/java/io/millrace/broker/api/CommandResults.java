package io.millrace.broker.api;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.Refused;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Submits the metadata commands of a request and converts their results to Kafka's errors. */
public final class CommandResults {
    /** The command is executed in any case, so clients that request no or a very short timeout still get its result. */
    private static final long TIMEOUT_MS_MIN = 1_000;

    private static final long TIMEOUT_MS = 30_000;
    private static final long LATEST_IMAGE_TIMEOUT_MS = 5_000;

    private CommandResults() {}

    /**
     * Submits a command.
     *
     * @param timeoutMs after which the result is REQUEST_TIMED_OUT. The command may still be executed
     */
    public static CompletableFuture<ApiError> submit(MetadataLog metadata, MetadataCommand command, long timeoutMs) {
        return submitForResult(metadata, command, timeoutMs).thenApply(CommandResults::toError);
    }

    /** Submits the command of a request that has no timeout of its own. */
    public static CompletableFuture<ApiError> submit(MetadataLog metadata, MetadataCommand command) {
        return submit(metadata, command, TIMEOUT_MS);
    }

    /** Like {@link #submit}, but returns the full result of the command. */
    public static CompletableFuture<CommandResult> submitForResult(
            MetadataLog metadata, MetadataCommand command, long timeoutMs) {
        return metadata.submit(command)
                .thenApply(Applied::result)
                .exceptionally(CommandResults::refused)
                .completeOnTimeout(
                        new Refused(Errors.REQUEST_TIMED_OUT, Errors.REQUEST_TIMED_OUT.message()),
                        Math.max(TIMEOUT_MS_MIN, timeoutMs),
                        TimeUnit.MILLISECONDS);
    }

    private static CommandResult refused(Throwable failure) {
        ApiError error = ApiError.fromThrowable(failure);
        return new Refused(error.error(), error.messageWithFallback());
    }

    /**
     * Returns the cluster image after this broker has caught up with the metadata log. Requests must be validated
     * against it, since the client may have created or changed the resource through another broker a moment ago.
     * Without a quorum, or after a timeout, it is this broker's current image.
     */
    public static CompletableFuture<ClusterImage> latestImage(MetadataLog metadata) {
        return metadata.latest()
                .thenApply(_ -> true)
                .exceptionally(_ -> false)
                .completeOnTimeout(false, LATEST_IMAGE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .thenApply(_ -> metadata.image());
    }

    public static ApiError toError(CommandResult result) {
        return result instanceof Refused refused ? new ApiError(refused.error(), refused.message()) : ApiError.NONE;
    }

    /** Message for the response: null on success, otherwise never null. */
    public static @Nullable String errorMessage(ApiError error) {
        return error.isFailure() ? error.messageWithFallback() : null;
    }
}
