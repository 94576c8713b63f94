package io.millrace.network;

import io.millrace.broker.quota.ClientLimits;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.QuotaRules;
import io.millrace.broker.quota.ThrottleTimeField;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.state.HeapSizes;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Applies the client quotas to one connection (KIP-219). A response that exceeds a quota is sent at once, with the time
 * for which the client has to wait. For that time no further requests of the connection are handled, so that clients
 * slow down which ignore the field. A change of the quotas ends the wait. Connections of brokers serve many users, so a
 * broker that forwards a request holds back that user itself.
 *
 * <p>Owned by the connection's event loop, except for {@link #changePartitions}.
 */
final class ConnectionThrottle {
    /** Interval at which a muted connection looks for changed quotas. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ClientQuotas quotas;
    private final ScheduledExecutorService eventLoop;
    private final Runnable onUnmuted;
    private @Nullable ClientLimits limits;
    private @Nullable QuotaRules rulesWhenMuted;
    private boolean muted;
    private long mutedUntilNanos;

    /** @param onUnmuted called on the event loop when requests may be handled again */
    ConnectionThrottle(ClientQuotas quotas, ScheduledExecutorService eventLoop, Runnable onUnmuted) {
        this.quotas = quotas;
        this.eventLoop = eventLoop;
        this.onUnmuted = onUnmuted;
    }

    boolean isMuted() {
        return muted;
    }

    /** The time at which the event loop begins to handle a request; 0 if no quota needs it. */
    long startNanos() {
        return quotas.isEmpty() || !quotas.measuresTime() ? 0 : System.nanoTime();
    }

    /** The largest response to a fetch. */
    int fetchBytesMax(InFlightRequest request) {
        return quotas.isEmpty() || isExempt(request)
                ? Integer.MAX_VALUE
                : quotas.fetchBytesMax(limits(request).fetch());
    }

    /**
     * Measures a request that has been handled, and mutes the connection if a quota is exceeded.
     *
     * @param responseBytes 0 if there is no response
     * @return the throttle time for the response, in ms
     */
    int charge(InFlightRequest request, int responseBytes) {
        if (quotas.isEmpty() || isExempt(request)) {
            return 0;
        }
        ApiKeys key = request.request().header().key();
        long wait = Math.max(
                request.partitionChangeWaitNanos(),
                quotas.charge(limits(request), key, request.frameBytes(), responseBytes, request.eventLoopNanos()));
        if (wait > 0 && !request.isForwarded()) {
            mute(wait);
        }
        return ThrottleTimeField.millis(wait);
    }

    /** Safe for any thread. */
    long changePartitions(InFlightRequest request, int partitions, boolean strict) {
        return quotas.isEmpty() || isExempt(request)
                ? 0
                : quotas.changePartitions(request.principal().getName(), request.clientId(), partitions, strict);
    }

    /** Brokers and logins are not limited. */
    private static boolean isExempt(InFlightRequest request) {
        RequestHeader header = request.request().header();
        return header.key() == ApiKeys.SASL_HANDSHAKE
                || header.key() == ApiKeys.SASL_AUTHENTICATE
                || request.isOfBroker();
    }

    private ClientLimits limits(InFlightRequest request) {
        ClientLimits known = limits;
        String user = request.principal().getName();
        if (known == null || !known.isOf(quotas.rules(), user, request.clientId())) {
            known = quotas.limits(user, request.clientId());
            limits = request.clientId().length() <= HeapSizes.KEPT_NAME_CHARS_MAX ? known : null;
        }
        return known;
    }

    private void mute(long nanos) {
        long until = System.nanoTime() + nanos;
        if (!muted) {
            muted = true;
            mutedUntilNanos = until;
            rulesWhenMuted = quotas.rules();
            scheduleCheck();
        } else if (until - mutedUntilNanos > 0) {
            mutedUntilNanos = until;
        }
    }

    private void scheduleCheck() {
        long remaining = Math.max(0, mutedUntilNanos - System.nanoTime());
        try {
            var _ = eventLoop.schedule(this::check, Math.min(remaining, CHECK_NANOS), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            muted = false;
        }
    }

    private void check() {
        if (muted && mutedUntilNanos - System.nanoTime() > 0 && rulesWhenMuted == quotas.rules()) {
            scheduleCheck();
        } else if (muted) {
            muted = false;
            onUnmuted.run();
        }
    }

    /** Ends the wait when the connection ends. */
    void stop() {
        muted = false;
    }
}
