package io.millrace.monitoring.telemetry;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Decides which requests of one client are accepted: one push, and one request for its subscription, in each interval. Pure, and not
 * thread-safe.
 */
final class PushSchedule {
    private final RequestedMetrics requested;
    private long subscribedMs;
    private long pushedMs;
    private boolean terminated;
    private Errors lastError = Errors.NONE;

    PushSchedule(RequestedMetrics requested) {
        this.requested = requested;
    }

    /** What is known about a push before its metrics are read. */
    record Push(int subscriptionId, int compression, int bytes, boolean terminating) {}

    RequestedMetrics requested() {
        return requested;
    }

    /** Whether the client may get its subscription now. After these errors it has to ask again at once. */
    Errors subscribe(long nowMs) {
        if (nowMs - Math.max(subscribedMs, pushedMs) >= requested.intervalMs()) {
            subscribedMs = nowMs;
        } else if (lastError != Errors.UNKNOWN_SUBSCRIPTION_ID && lastError != Errors.UNSUPPORTED_COMPRESSION_TYPE) {
            lastError = Errors.THROTTLING_QUOTA_EXCEEDED;
            return lastError;
        }
        lastError = Errors.NONE;
        return lastError;
    }

    Errors push(Push push, int bytesMax, long nowMs) {
        lastError = error(push, bytesMax, nowMs);
        terminated |= lastError == Errors.NONE && push.terminating();
        return lastError;
    }

    private Errors error(Push push, int bytesMax, long nowMs) {
        if (terminated) {
            return Errors.INVALID_REQUEST;
        }
        boolean isDue = subscribedMs > pushedMs || nowMs - pushedMs >= requested.intervalMs();
        if (isDue) {
            pushedMs = nowMs;
        } else if (!push.terminating()) {
            return Errors.THROTTLING_QUOTA_EXCEEDED;
        }
        if (push.subscriptionId() != requested.subscriptionId()) {
            return Errors.UNKNOWN_SUBSCRIPTION_ID;
        }
        if (push.compression() < 0 || push.compression() >= CompressionType.values().length) {
            return Errors.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return push.bytes() > bytesMax ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
    }
}
