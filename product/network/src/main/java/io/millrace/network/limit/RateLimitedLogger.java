package io.millrace.network.limit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs events that clients can cause as often as they like: at most ten messages a second, and the number of those
 * suppressed. Safe for any thread.
 */
public final class RateLimitedLogger {
    private static final int MESSAGES_PER_SECOND = 10;

    private final Logger log;
    private final AtomicLong second = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong messages = new AtomicLong();

    public RateLimitedLogger(Logger log) {
        this.log = log;
    }

    /** @param format an SLF4J format with two placeholders: for the client or listener, and for the reason */
    public void info(String format, Object subject, @Nullable Object reason) {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        long last = second.get();
        if (last != now && second.compareAndSet(last, now)) {
            long suppressed = messages.getAndSet(0) - MESSAGES_PER_SECOND;
            if (suppressed > 0) {
                log.info("{} similar messages were suppressed", suppressed);
            }
        }
        if (messages.incrementAndGet() <= MESSAGES_PER_SECOND) {
            log.info(format, subject, reason);
        }
    }
}
