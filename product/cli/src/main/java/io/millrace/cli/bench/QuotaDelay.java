package io.millrace.cli.bench;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/** Tracks the throttle time of one writer or reader, also across its connections. Pure, and used by one thread. */
final class QuotaDelay {
    private final ToIntFunction<ByteBuffer> throttleMsOf;
    private final Runnable onThrottle;
    private long startNanos;
    private long lengthNanos;

    QuotaDelay(ToIntFunction<ByteBuffer> throttleMsOf, Runnable onThrottle) {
        this.throttleMsOf = throttleMsOf;
        this.onThrottle = onThrottle;
    }

    void received(ByteBuffer response, long nowNanos) {
        int throttleMs = throttleMsOf.applyAsInt(response);
        if (throttleMs > 0) {
            lengthNanos = Math.max(remainingNanos(nowNanos), TimeUnit.MILLISECONDS.toNanos(throttleMs));
            startNanos = nowNanos;
            onThrottle.run();
        }
    }

    long remainingNanos(long nowNanos) {
        return lengthNanos == 0 ? 0 : Math.max(0, lengthNanos - (nowNanos - startNanos));
    }
}
