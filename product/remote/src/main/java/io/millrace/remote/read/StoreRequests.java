package io.millrace.remote.read;

import io.millrace.protocol.ErrorMapping;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats failed requests to the store, counts downloads, and reports the failures that reach a reader. Safe for any thread. */
final class StoreRequests {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRequests.class);

    /** Bytes can also be damaged on their way. */
    private static final int ATTEMPTS_IF_DAMAGED = 3;

    /** The store has retries of its own, but not for a response that breaks off. */
    private static final int ATTEMPTS_IF_FAILED = 2;

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LOGGED_SUBJECTS_MAX = 100;
    private static final String WHOLE_STORE = "";

    private final LongSupplier nanoTime;

    /** The time of the last message about an object or the store. */
    private final Map<String, Long> logged = new HashMap<>();

    private long downloads;
    private long downloadedBytes;
    private long failures;
    private ReadStatus.@Nullable Failure lastFailure;
    private boolean closed;

    StoreRequests(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    <T> T run(IoSupplier<T> request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (IOException e) {
                if (attempt >= (e instanceof DamagedObjectException ? ATTEMPTS_IF_DAMAGED : ATTEMPTS_IF_FAILED)) {
                    throw e;
                }
                LOG.debug("Attempt {} to read from tiered storage has failed", attempt, e);
            }
        }
    }

    synchronized void downloaded(int bytes) {
        downloads++;
        downloadedBytes += bytes;
    }

    /** Reports why an offset cannot be read, and returns the exception for the reader. */
    ApiException failed(RemoteLogId log, long offset, Throwable failure) {
        Throwable cause = ErrorMapping.cause(failure);
        if (cause instanceof ApiException known) {
            return known;
        }
        boolean isLost = cause instanceof DamagedObjectException || cause instanceof MissingObjectException;
        String reason = cause instanceof IOException
                ? Objects.requireNonNullElse(cause.getMessage(), cause.toString())
                : cause.toString();
        String message = "Cannot read " + log.partition().topicPartition() + " from tiered storage at offset " + offset
                + ": " + reason + (reason.endsWith(".") ? " " : ". ")
                + (isLost
                        ? "Run 'millrace cluster verify', which rebuilds the object if possible, and otherwise names the"
                                + " lost offsets. Or put the object back from an earlier version or a copy of the bucket"
                        : "Readers of remote records wait until this is solved");
        if (count(isLost ? reason : WHOLE_STORE, message)) {
            if (!(cause instanceof IOException)) {
                LOG.error(message, cause);
            } else if (isLost) {
                LOG.error(message);
            } else {
                LOG.warn(message);
            }
        }
        return cause instanceof DamagedObjectException
                ? new DamagedRemoteRecordsException(message)
                : new RemoteUnavailableException(message);
    }

    /** Returns whether the message is to be logged. */
    private synchronized boolean count(String subject, String message) {
        failures++;
        lastFailure = new ReadStatus.Failure(System.currentTimeMillis(), message);
        long nowNanos = nanoTime.getAsLong();
        logged.values().removeIf(loggedNanos -> nowNanos - loggedNanos >= LOG_INTERVAL_NANOS);
        return !closed && logged.size() < LOGGED_SUBJECTS_MAX && logged.putIfAbsent(subject, nowNanos) == null;
    }

    synchronized ReadStatus status(long cachedBytes) {
        return new ReadStatus(cachedBytes, downloads, downloadedBytes, failures, Optional.ofNullable(lastFailure));
    }

    /** Stops logging, because the shutdown fails the requests in progress. */
    synchronized void close() {
        closed = true;
    }
}
