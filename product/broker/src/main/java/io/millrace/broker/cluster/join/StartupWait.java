package io.millrace.broker.cluster.join;

import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.ErrorMapping;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits during startup and shutdown. Failures are IOExceptions whose message is meant for the operator. */
public final class StartupWait {
    private static final Logger LOG = LoggerFactory.getLogger(StartupWait.class);
    /** Most waits end sooner. The reason for a longer one is logged. */
    public static final Duration USUAL = Duration.ofSeconds(3);

    private static final long RETRY_MS = 200;

    private StartupWait() {}

    public static <T> T await(Future<T> future) throws IOException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Empty if the future does not complete in time. */
    public static <T> Optional<T> await(Future<T> future, Duration timeout) throws IOException {
        try {
            return Optional.of(future.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** @param message logged if the wait takes longer than usual */
    public static void await(CompletableFuture<Void> done, String message) throws IOException {
        if (await(done.thenApply(nothing -> true), USUAL).isEmpty()) {
            LOG.info(message);
            var _ = await(done);
        }
    }

    /**
     * Submits a command and waits until it has been applied.
     *
     * @throws IOException if it is refused, or cannot be written
     */
    public static void apply(MetadataLog metadata, MetadataCommand command) throws IOException {
        if (await(metadata.submit(command)).result() instanceof CommandResult.Refused refused) {
            throw new IOException(refused.message());
        }
    }

    /**
     * As {@link #apply}, but submits the command again as long as the quorum does not confirm it in time. A broker that starts has nothing
     * else to do, and its next start would be no faster.
     *
     * @param command may be applied more than once
     */
    public static void applyUntilConfirmed(MetadataLog metadata, MetadataCommand command) throws IOException {
        if (confirmed(metadata, command) instanceof CommandResult.Refused refused) {
            throw new IOException(refused.message());
        }
    }

    /** As {@link #applyUntilConfirmed}, and returns a refusal, too. */
    public static CommandResult confirmed(MetadataLog metadata, MetadataCommand command) throws IOException {
        while (true) {
            try {
                return await(metadata.submit(command)).result();
            } catch (IOException e) {
                if (!isUnconfirmed(e)) {
                    throw e;
                }
                LOG.warn("This broker goes on waiting for the cluster. {}", e.getMessage());
                sleep(RETRY_MS);
            }
        }
    }

    /** Whether a wait has failed only because the metadata quorum took too long. */
    public static boolean isUnconfirmed(IOException failure) {
        return failure.getCause() instanceof org.apache.kafka.common.errors.TimeoutException;
    }

    public static void sleep(long ms) throws IOException {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** The original IOException, if there is one, because its message is the one for the operator. */
    private static IOException failure(ExecutionException e) {
        Throwable cause = ErrorMapping.cause(e);
        if (cause instanceof KafkaStorageException && cause.getCause() instanceof IOException disk) {
            return disk;
        }
        return cause instanceof IOException original
                ? original
                : new IOException(String.valueOf(cause.getMessage()), cause);
    }

    private static IOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IOException("Interrupted while waiting for the cluster", e);
    }
}
