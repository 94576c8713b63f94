package io.millrace.remote.upload;

import io.millrace.protocol.ErrorMapping;
import io.millrace.remote.upload.UploadStatus.Failure;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the failures of one kind of task, and logs one a minute. Used on the loop; any thread may read the count. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteUploads.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final UploadEnvironment environment;
    private final String action;
    private final AtomicLong count = new AtomicLong();
    private long loggedCount;
    private long loggedNanos;

    /** @param action completes "Cannot ... topic-0" */
    FailureLog(UploadEnvironment environment, String action) {
        this.environment = environment;
        this.action = action;
    }

    Failure add(Object subject, Throwable failure) {
        Throwable cause = ErrorMapping.cause(failure);
        boolean isExpected =
                cause instanceof IOException || cause instanceof ApiException || cause instanceof TimeoutException;
        String reason = isExpected && cause.getMessage() != null ? cause.getMessage() : cause.toString();
        String message = "Cannot " + action + " " + subject + ": " + reason;
        long unlogged = count.getAndIncrement() - loggedCount;
        long nowNanos = environment.nanoTime().getAsLong();
        if (loggedCount == 0 || nowNanos - loggedNanos >= INTERVAL_NANOS) {
            loggedCount = count.get();
            loggedNanos = nowNanos;
            LOG.warn(
                    "{} (will retry{})",
                    message,
                    unlogged == 0 ? "" : "; " + unlogged + " more failures since the last message",
                    isExpected ? null : cause);
        }
        return new Failure(environment.clock().millis(), message);
    }

    long count() {
        return count.get();
    }
}
